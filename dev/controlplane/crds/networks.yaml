# The cluster network operator's settings, as far as BGP needs them. There is no status subresource.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: networks.operator.openshift.io
spec:
  group: operator.openshift.io
  scope: Cluster
  names:
    kind: Network
    listKind: NetworkList
    plural: networks
    singular: network
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          description: The object that matters is named cluster.
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              x-kubernetes-validations:
                - message: >-
                    Route advertisements cannot be Enabled if 'FRR' routing capability provider is
                    not available
                  rule: >-
                    (has(self.additionalRoutingCapabilities)
                    && 'FRR' in self.additionalRoutingCapabilities.providers)
                    || !has(self.defaultNetwork) || !has(self.defaultNetwork.ovnKubernetesConfig)
                    || !has(self.defaultNetwork.ovnKubernetesConfig.routeAdvertisements)
                    || self.defaultNetwork.ovnKubernetesConfig.routeAdvertisements != 'Enabled'
              properties:
                additionalRoutingCapabilities:
                  type: object
                  required: [providers]
                  properties:
                    providers:
                      type: array
                      minItems: 1
                      maxItems: 1
                      x-kubernetes-list-type: atomic
                      items: { type: string, enum: ['', FRR] }
                      x-kubernetes-validations:
                        - rule: self.all(x, self.exists_one(y, x == y))
                defaultNetwork:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    type: { type: string }
                    ovnKubernetesConfig:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        routeAdvertisements: { type: string, enum: ['', Enabled, Disabled] }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
