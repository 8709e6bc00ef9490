# What OpenShift has on a cloud, as far as egress IPs need it: an address requested from the cloud.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: cloudprivateipconfigs.cloud.network.openshift.io
spec:
  group: cloud.network.openshift.io
  scope: Cluster
  names:
    kind: CloudPrivateIPConfig
    listKind: CloudPrivateIPConfigList
    plural: cloudprivateipconfigs
    singular: cloudprivateipconfig
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          description: The name is the address; IPv6 as eight groups of four digits, with dots.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata:
              type: object
              properties:
                name:
                  type: string
                  anyOf:
                    - format: ipv4
                    - pattern: '^[0-9a-f]{4}(\.[0-9a-f]{4}){7}$'
            spec:
              type: object
              properties:
                node: { type: string, description: Where the address is wanted. }
            status:
              type: object
              required: [conditions]
              properties:
                node: { type: string, description: Where the cloud has the address. }
                conditions:
                  type: array
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: { type: string }
                      status: { type: string, enum: ['True', 'False', Unknown] }
                      reason: { type: string }
                      message: { type: string }
                      lastTransitionTime: { type: string, format: date-time }
                      observedGeneration: { type: integer, format: int64 }
