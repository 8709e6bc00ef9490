# Tries, in namespaces that end with it, all that the lab needs. Its last line is what it tried.
set -e
PATH="$PATH:/usr/sbin:/sbin"
echo 'a tmpfs mount'
mount -t tmpfs none /run
echo 'a bridge'
ip link add lan type bridge
echo 'a veth pair'
ip link add eth0 type veth peer name peer
echo 'a tap device'
ip tuntap add probe mode tap
echo 'an nftables chain at a network device'
nft add table netdev probe
nft add chain netdev probe eth0 '{ type filter hook ingress device eth0 priority 0; policy drop; }'
