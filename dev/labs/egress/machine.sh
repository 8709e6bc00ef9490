# machine.sh: process 1 of a machine. Its daemons have their sockets in a /run of its own.
set -eu
PATH="$PATH:/usr/sbin:/sbin"
mount -t tmpfs none /run
mkdir /run/openvswitch /run/ovn
ip link set lo up
echo ready
exec cat >/dev/null
