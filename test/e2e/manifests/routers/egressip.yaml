# This file is no Kubernetes object. Without it, egress IPs are not tested.

# The suite may label and drain these nodes, two or more. In assist, list each node that has the egress label.
# Each must be Ready, and neither drained nor cordoned.
nodes: [worker-1, worker-2, worker-3, worker-4]

# Each address must be free, and in the subnet of two or more of those nodes.
# Two scenarios need a second address, on the same nodes as the first.
addresses: [203.0.113.200, "2001:db8:113::200"]

# A server outside the cluster that answers with the source address, as for `sluice reach`; one for each family.
# Without one, only the statuses are checked.
# echo: [http://198.51.100.10:8080/clientip, "http://[2001:db8:51::10]:8080/clientip"]

# The image of the pods that ask. It needs sh and curl.
# image: registry.example/curl:8

# With these commands the suite measures a failover. They run on your machine, with the node's name in $NODE.
# The first must cut the power: in assist, Sluice leaves an orderly shutdown to OVN-Kubernetes.
# power:
#   stop: virsh destroy "$NODE"
#   start: virsh start "$NODE"
