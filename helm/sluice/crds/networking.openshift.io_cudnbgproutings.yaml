# A pod network that is reachable from outside the cluster over BGP.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: cudnbgproutings.networking.openshift.io
spec:
  group: networking.openshift.io
  scope: Cluster
  names:
    kind: CUDNBgpRouting
    listKind: CUDNBgpRoutingList
    plural: cudnbgproutings
    singular: cudnbgprouting
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Network
          type: string
          jsonPath: .spec.network.name
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Subnets
          type: string
          priority: 1
          jsonPath: .spec.network.subnets
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A network for the pods of selected namespaces. Its subnets are advertised to the BGP
            neighbors of the cluster.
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
              description: Desired state.
              required:
                - network
              properties:
                network:
                  type: object
                  description: The pod network.
                  required:
                    - name
                    - subnets
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 63
                      description: >-
                        Unique name of the network, a DNS label. It cannot be changed. The network
                        is used by namespaces with the label cluster-udn=<name> that were created
                        with the label k8s.ovn.org/primary-user-defined-network. Its
                        ClusterUserDefinedNetwork is named cluster-udn-<name>.
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: >-
                            must consist of lower-case letters, digits and "-", and begin and end
                            with a letter or digit
                        - rule: self == oldSelf
                          message: >-
                            the name of a network cannot be changed; create another CUDNBgpRouting
                    subnets:
                      type: array
                      minItems: 1
                      maxItems: 2
                      x-kubernetes-list-type: atomic
                      description: >-
                        Subnets for the pods: one IPv4 subnet, one IPv6 subnet, or both. They cannot
                        be changed while the network exists.
                      x-kubernetes-validations:
                        - rule: >-
                            size(self) != 2 || !self.all(subnet, subnet.contains('/'))
                            || self[0].contains(':') != self[1].contains(':')
                          message: list at most one IPv4 and one IPv6 subnet
                      items:
                        type: string
                        maxLength: 43
                        description: A network with its prefix length, such as 10.100.0.0/16.
                        x-kubernetes-validations:
                          # This equals `string(cidr(self).masked()) == self`, which Kubernetes 1.30 lacks.
                          # In IPv6, `gap` counts the groups that `::` stands for, which must be the first
                          # longest run of zeros. The last sum counts the zero bits at the end.
                          - rule: >-
                              self.matches(r'^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\b[.]?){4}\b/(3[0-2]|[12]?[0-9])$')
                              ? [0, 1, 2, 3].all(i, [8 * i + 8 - int(self.find('[0-9]+$'))].all(bits, bits <= 0
                              || int(self.findAll('[0-9]+')[i]) % [1, 2, 4, 8, 16, 32, 64, 128, 256][bits > 8 ? 8 : bits] == 0))
                              : self.matches(r'^(:{0,2}(0|[1-9a-f][0-9a-f]{0,3})\b)*(::)?/(12[0-8]|1[01][0-9]|[1-9]?[0-9])$')
                              && !self.matches(r'^:\w|::.*::|\b0::|::0|^::ffff:\w+:\w+/')
                              && [9 - size(self.findAll(r'\w+'))].all(gap,
                              (!self.contains('::') ? gap == 0 && !self.matches(r'\b0:0')
                              : gap == 2 ? !self.matches(r'\b0:0.*::|:0:0:0')
                              : gap == 3 ? !self.matches(r'\b0:0:0.*::|:0:0:0:0') : gap > 3)
                              && 128 - int(self.find('[0-9]+$'))
                              <= 16 * (self.contains('::/') ? gap : size(self.find('(:0)*/')) / 2)
                              + 4 * size(self.find('[0:]*/').find('^0*'))
                              + (self.matches('8[0:]*/') ? 3 : self.matches('[4c][0:]*/') ? 2 : self.matches('[26ae][0:]*/') ? 1 : 0))
                            message: >-
                              a subnet must be a network in canonical form, such as 10.100.0.0/16 or
                              2001:db8::/64
            status:
              type: object
              description: 'Observed state, set by the controller.'
              # Helm and Flux take an object without a status for ready.
              default:
                observedGeneration: 0
              properties:
                phase:
                  type: string
                  enum:
                    - Pending
                    - Configuring
                    - Ready
                    - Degraded
                  description: >-
                    Summary of the conditions. Pending: waits for another object. Configuring: in
                    progress. Ready: set up, but not tested with packets. Degraded: there is a problem; see the conditions.
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: 0
                  description: Generation of the spec that phase and conditions refer to.
                conditions:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: Details about the state.
                  items:
                    type: object
                    description: A condition.
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    properties:
                      type:
                        type: string
                        maxLength: 316
                        pattern: >-
                          ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-\w.]*[A-Za-z0-9])?$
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
                        minLength: 1
                        maxLength: 1024
                        pattern: '^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$'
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
