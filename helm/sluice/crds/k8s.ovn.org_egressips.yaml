# EgressIP of OVN-Kubernetes with the node selector of OKEP-6800. Like upstream, it has no status
# subresource: the status is written together with the object.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: egressips.k8s.ovn.org
spec:
  group: k8s.ovn.org
  scope: Cluster
  names:
    kind: EgressIP
    listKind: EgressIPList
    plural: egressips
    singular: egressip
    shortNames:
      - eip
  versions:
    - name: v1
      served: true
      storage: true
      additionalPrinterColumns:
        # Without [*]: with it, a column would print only the first match.
        - name: EgressIPs
          type: string
          jsonPath: .spec.egressIPs
        - name: Assigned
          type: string
          jsonPath: .status.items
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Node Selector
          type: string
          priority: 1
          jsonPath: .spec.egressNodeSelector
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            Fixed source addresses for traffic that selected pods send out of the cluster.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: API version of the object.
            kind:
              type: string
              description: Kind of the object.
            metadata:
              type: object
            spec:
              type: object
              # A newer platform may have more fields. The policy sluice-egressip-spec warns of typos.
              x-kubernetes-preserve-unknown-fields: true
              description: Desired state.
              required:
                - egressIPs
                - namespaceSelector
              properties:
                egressIPs:
                  type: array
                  x-kubernetes-list-type: atomic
                  description: >-
                    IPv4 or IPv6 addresses. Each address is assigned to one node, and no two of them
                    to the same node. An invalid address, or one that no node can host, stays
                    unassigned and does not affect the others.
                  items:
                    type: string
                namespaceSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: Selects the namespaces whose pods use the addresses.
                  properties:
                    matchLabels:
                      type: object
                      description: Labels and their values. All of them must match.
                      additionalProperties:
                        type: string
                    matchExpressions:
                      type: array
                      x-kubernetes-list-type: atomic
                      description: >-
                        Conditions on labels. All of them, and all matchLabels, must match.
                      items:
                        type: object
                        description: A condition on a label.
                        required:
                          - key
                          - operator
                        properties:
                          key:
                            type: string
                            description: Key of the label.
                          operator:
                            type: string
                            description: In, NotIn, Exists or DoesNotExist.
                          values:
                            type: array
                            x-kubernetes-list-type: atomic
                            description: >-
                              Values for In and NotIn. Must be empty for Exists and DoesNotExist.
                            items:
                              type: string
                podSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: >-
                    Selects pods in these namespaces. Default: all pods.
                  properties:
                    matchLabels:
                      type: object
                      description: Labels and their values. All of them must match.
                      additionalProperties:
                        type: string
                    matchExpressions:
                      type: array
                      x-kubernetes-list-type: atomic
                      description: >-
                        Conditions on labels. All of them, and all matchLabels, must match.
                      items:
                        type: object
                        description: A condition on a label.
                        required:
                          - key
                          - operator
                        properties:
                          key:
                            type: string
                            description: Key of the label.
                          operator:
                            type: string
                            description: In, NotIn, Exists or DoesNotExist.
                          values:
                            type: array
                            x-kubernetes-list-type: atomic
                            description: >-
                              Values for In and NotIn. Must be empty for Exists and DoesNotExist.
                            items:
                              type: string
                trafficSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: >-
                    Selects EgressTrafficClasses: only their traffic uses the addresses (OKEP-6227).
                    An OVN-Kubernetes without that feature ignores the field. Default: all traffic.
                  properties:
                    matchLabels:
                      type: object
                      description: Labels and their values. All of them must match.
                      additionalProperties:
                        type: string
                    matchExpressions:
                      type: array
                      x-kubernetes-list-type: atomic
                      description: >-
                        Conditions on labels. All of them, and all matchLabels, must match.
                      items:
                        type: object
                        description: A condition on a label.
                        required:
                          - key
                          - operator
                        properties:
                          key:
                            type: string
                            description: Key of the label.
                          operator:
                            type: string
                            description: In, NotIn, Exists or DoesNotExist.
                          values:
                            type: array
                            x-kubernetes-list-type: atomic
                            description: >-
                              Values for In and NotIn. Must be empty for Exists and DoesNotExist.
                            items:
                              type: string
                egressNodeSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: >-
                    Selects the nodes that may host the addresses. Several EgressIPs may select the
                    same nodes. An empty selector ({}) matches every node.
                  default:
                    matchExpressions:
                      - key: k8s.ovn.org/egress-assignable
                        operator: Exists
                  properties:
                    matchLabels:
                      type: object
                      description: Labels and their values. All of them must match.
                      additionalProperties:
                        type: string
                    matchExpressions:
                      type: array
                      x-kubernetes-list-type: atomic
                      description: >-
                        Conditions on labels. All of them, and all matchLabels, must match.
                      items:
                        type: object
                        description: A condition on a label.
                        required:
                          - key
                          - operator
                        properties:
                          key:
                            type: string
                            description: Key of the label.
                          operator:
                            type: string
                            description: In, NotIn, Exists or DoesNotExist.
                          values:
                            type: array
                            x-kubernetes-list-type: atomic
                            description: >-
                              Values for In and NotIn. Must be empty for Exists and DoesNotExist.
                            items:
                              type: string
            status:
              type: object
              description: Observed state, set by the controllers.
              # Other controllers may add fields.
              x-kubernetes-preserve-unknown-fields: true
              properties:
                items:
                  type: array
                  x-kubernetes-list-type: atomic
                  description: >-
                    The assigned addresses. An address that is not in the list is unassigned. The
                    list may be empty but not null.
                  items:
                    type: object
                    description: An address and its node.
                    required:
                      - node
                      - egressIP
                    properties:
                      node:
                        type: string
                        description: Name of the node that hosts the address.
                      egressIP:
                        type: string
                        description: The address.
                conditions:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: >-
                    Assigned and Ready are True when all addresses of the spec are assigned. Otherwise
                    reason and message say what is missing.
                  items:
                    type: object
                    description: A condition.
                    required:
                      - type
                      - status
                    properties:
                      type:
                        type: string
                        maxLength: 316
                        description: Type of the condition.
                      status:
                        type: string
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                        description: True, False or Unknown.
                      reason:
                        type: string
                        maxLength: 1024
                        description: Reason as a single word, for programs.
                      message:
                        type: string
                        maxLength: 32768
                        description: Details for people.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status last changed.
                      observedGeneration:
                        type: integer
                        format: int64
                        minimum: 0
                        description: Generation of the spec that this condition refers to.
