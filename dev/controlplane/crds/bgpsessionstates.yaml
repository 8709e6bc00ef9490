# The state of one BGP session of a node, reported by the frr-k8s pod of that node.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgpsessionstates.frrk8s.metallb.io
spec:
  group: frrk8s.metallb.io
  scope: Namespaced
  names:
    kind: BGPSessionState
    listKind: BGPSessionStateList
    plural: bgpsessionstates
    singular: bgpsessionstate
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Node, type: string, jsonPath: .status.node }
        - { name: Peer, type: string, jsonPath: .status.peer }
        - { name: VRF, type: string, jsonPath: .status.vrf }
        - { name: BGP, type: string, jsonPath: .status.bgpStatus }
        - { name: BFD, type: string, jsonPath: .status.bfdStatus }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec: { type: object }
            status:
              type: object
              properties:
                node: { type: string }
                peer: { type: string }
                vrf: { type: string, description: Only where it is not the default one. }
                bgpStatus: { type: string, description: 'Idle, Connect, Active, Established, …' }
                bfdStatus: { type: string, description: 'Up, Down, N/A without BFD' }
