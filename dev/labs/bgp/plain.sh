# plain.sh [COMMAND...]: process 1 of a box without FRR. It lives as long as its stdin.
set -eu
PATH="$PATH:/usr/sbin:/sbin"
ip link set lo up
[ $# = 0 ] || "$@" >&2 &
echo ready
exec 3<&0
while read -r _ <&3; do :; done
