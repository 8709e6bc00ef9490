# ovn-kubernetes#2734: the status names a node that was deleted.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata:
    name: n2
    creationTimestamp: "2026-03-01T08:00:00Z"
    labels:
      k8s.ovn.org/egress-assignable: ""
    annotations:
      k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.0.2/24"}'
      k8s.ovn.org/host-cidrs: '["10.0.0.2/24"]'
      k8s.ovn.org/node-subnets: '{"default":["10.244.2.0/24"]}'
  status:
    conditions:
    - {type: Ready, status: "True", lastHeartbeatTime: "2026-03-02T10:00:00Z"}
- apiVersion: k8s.ovn.org/v1
  kind: EgressIP
  metadata:
    name: web
    creationTimestamp: "2026-03-02T09:00:00Z"
    annotations: {k8s.ovn.org/egressip-mark: "50000"}
  spec:
    egressIPs: ["10.0.0.100"]
    namespaceSelector: {matchLabels: {team: web}}
  status:
    items:
    - {egressIP: "10.0.0.100", node: n1}
