# Which networks OVN-Kubernetes advertises by BGP, and on whose sessions.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: routeadvertisements.k8s.ovn.org
spec:
  group: k8s.ovn.org
  scope: Cluster
  names:
    kind: RouteAdvertisements
    listKind: RouteAdvertisementsList
    plural: routeadvertisements
    singular: routeadvertisements
    shortNames: [ra]
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Status, type: string, jsonPath: .status.status }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              required: [advertisements, frrConfigurationSelector, networkSelectors, nodeSelector]
              x-kubernetes-validations:
                - message: >-
                    If 'PodNetwork' is selected for advertisement, a 'nodeSelector' can't be
                    specified as it needs to be advertised on all nodes
                  rule: >-
                    (!has(self.nodeSelector.matchLabels)
                    && !has(self.nodeSelector.matchExpressions))
                    || !('PodNetwork' in self.advertisements)
                - message: Only DefaultNetwork or ClusterUserDefinedNetworks can be selected
                  rule: >-
                    !self.networkSelectors.exists(i, i.networkSelectionType != 'DefaultNetwork'
                    && i.networkSelectionType != 'ClusterUserDefinedNetworks')
              properties:
                targetVRF: { type: string }
                advertisements:
                  type: array
                  minItems: 1
                  maxItems: 2
                  items: { type: string, enum: [PodNetwork, EgressIP] }
                  x-kubernetes-validations:
                    - rule: self.all(x, self.exists_one(y, x == y))
                nodeSelector:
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
                frrConfigurationSelector:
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
                networkSelectors:
                  type: array
                  minItems: 1
                  maxItems: 5
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [networkSelectionType]
                  items:
                    type: object
                    required: [networkSelectionType]
                    x-kubernetes-validations:
                      - message: >-
                          clusterUserDefinedNetworkSelector is required for
                          ClusterUserDefinedNetworks, and forbidden otherwise
                        rule: >-
                          has(self.clusterUserDefinedNetworkSelector)
                          == (self.networkSelectionType == 'ClusterUserDefinedNetworks')
                    properties:
                      networkSelectionType:
                        type: string
                        enum:
                          - DefaultNetwork
                          - ClusterUserDefinedNetworks
                          - PrimaryUserDefinedNetworks
                          - SecondaryUserDefinedNetworks
                          - NetworkAttachmentDefinitions
                      clusterUserDefinedNetworkSelector:
                        type: object
                        required: [networkSelector]
                        properties:
                          networkSelector:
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
            status:
              type: object
              properties:
                status: { type: string, description: The condition in words. }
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
