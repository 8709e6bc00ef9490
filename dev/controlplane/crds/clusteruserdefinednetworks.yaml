# A network of pods that several namespaces share, as OVN-Kubernetes 1.5 serves it.
# Older releases lack some fields that Sluice never writes. No release gives a field a default.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusteruserdefinednetworks.k8s.ovn.org
spec:
  group: k8s.ovn.org
  scope: Cluster
  names:
    kind: ClusterUserDefinedNetwork
    listKind: ClusterUserDefinedNetworkList
    plural: clusteruserdefinednetworks
    singular: clusteruserdefinednetwork
    shortNames: [cudn]
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              required: [namespaceSelector, network]
              properties:
                uplinks: { type: array, items: { type: string } }
                namespaceSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  properties:
                    matchLabels: { type: object, additionalProperties: { type: string } }
                    matchExpressions:
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required: [key, operator]
                        properties:
                          key: { type: string }
                          operator: { type: string }
                          values:
                            type: array
                            x-kubernetes-list-type: atomic
                            items: { type: string }
                network:
                  type: object
                  required: [topology]
                  x-kubernetes-validations:
                    - message: Topology is immutable
                      rule: self.topology == oldSelf.topology
                    - message: layer2 is required when topology is Layer2, and forbidden otherwise
                      rule: "has(self.layer2) == (self.topology == 'Layer2')"
                    - message: layer3 is required when topology is Layer3, and forbidden otherwise
                      rule: "has(self.layer3) == (self.topology == 'Layer3')"
                  properties:
                    topology: { type: string, enum: [Layer2, Layer3] }
                    transport: { type: string, enum: [NoOverlay, EVPN] }
                    noOverlay:
                      type: object
                      properties:
                        outboundSNAT: { type: string, enum: [Enabled, Disabled] }
                        routing: { type: string, enum: [Managed, Unmanaged] }
                    evpn:
                      type: object
                      properties:
                        vtep: { type: string }
                        ipVRF: &vrf
                          type: object
                          properties: { vni: { type: integer }, routeTarget: { type: string } }
                        macVRF: *vrf
                    layer2:
                      type: object
                      required: [role]
                      x-kubernetes-validations:
                        - message: Layer2 is immutable
                          rule: self == oldSelf
                        - message: Subnets is required with ipam.mode is Enabled or unset
                          rule: >-
                            has(self.ipam) && has(self.ipam.mode) && self.ipam.mode != 'Enabled'
                            || has(self.subnets)
                        - message: Subnets must be unset when ipam.mode is Disabled
                          rule: >-
                            !has(self.ipam) || !has(self.ipam.mode) || self.ipam.mode != 'Disabled'
                            || !has(self.subnets)
                        - message: Disabled ipam.mode is only supported for Secondary network
                          rule: >-
                            !has(self.ipam) || !has(self.ipam.mode) || self.ipam.mode != 'Disabled'
                            || self.role == 'Secondary'
                        - message: JoinSubnets is only supported for Primary network
                          rule: "!has(self.joinSubnets) || self.role == 'Primary'"
                        - message: MTU should be at least 1280 when an IPv6 subnet is used
                          rule: >-
                            !has(self.subnets) || !has(self.mtu) || !self.subnets.exists(subnet,
                            subnet.contains(':')) || self.mtu >= 1280
                      properties:
                        role: { type: string, enum: [Primary, Secondary] }
                        mtu: { type: integer, format: int32, minimum: 576, maximum: 65536 }
                        ipam:
                          type: object
                          minProperties: 1
                          x-kubernetes-validations:
                            - message: Persistent is only supported when ipam.mode is Enabled
                              rule: >-
                                !has(self.lifecycle) || self.lifecycle != 'Persistent'
                                || !has(self.mode) || self.mode == 'Enabled'
                          properties:
                            mode: { type: string, enum: [Enabled, Disabled] }
                            lifecycle: { type: string, enum: [Persistent] }
                        subnets: &subnets
                          type: array
                          minItems: 1
                          maxItems: 2
                          x-kubernetes-validations:
                            - message: When 2 CIDRs are set, they must be from different IP families
                              rule: >-
                                size(self) != 2
                                || self[0].contains(':') != self[1].contains(':')
                          items:
                            type: string
                            maxLength: 43
                            # Kubernetes 1.30 has no isCIDR.
                            format: cidr
                        joinSubnets: *subnets
                        defaultGatewayIPs: &texts { type: array, items: { type: string } }
                        infrastructureSubnets: *texts
                        reservedSubnets: *texts
                        macSecurity:
                          type: object
                          required: [mode]
                          properties: { mode: { type: string, enum: [Enabled, Disabled] } }
                    layer3:
                      type: object
                      required: [role, subnets]
                      x-kubernetes-validations:
                        - message: Layer3 is immutable
                          rule: self == oldSelf
                      properties:
                        role: { type: string, enum: [Primary, Secondary] }
                        mtu: { type: integer, format: int32, minimum: 576, maximum: 65536 }
                        joinSubnets: *subnets
                        subnets:
                          type: array
                          minItems: 1
                          maxItems: 2
                          items:
                            type: object
                            required: [cidr]
                            properties:
                              cidr: { type: string, maxLength: 43 }
                              hostSubnet: { type: integer, minimum: 1, maximum: 127 }
            status:
              type: object
              properties:
                vrfName: { type: string }
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: { type: string, maxLength: 316 }
                      status: { type: string, enum: ['True', 'False', Unknown] }
                      reason: { type: string, minLength: 1, maxLength: 1024 }
                      message: { type: string, maxLength: 32768 }
                      lastTransitionTime: { type: string, format: date-time }
                      observedGeneration: { type: integer, format: int64, minimum: 0 }
