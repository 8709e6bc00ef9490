# What OpenShift says of where a cluster runs, as far as egress IPs need it.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: infrastructures.config.openshift.io
spec:
  group: config.openshift.io
  scope: Cluster
  names:
    kind: Infrastructure
    listKind: InfrastructureList
    plural: infrastructures
    singular: infrastructure
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          description: The object that matters is named cluster.
          type: object
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status:
              type: object
              properties:
                infrastructureName: { type: string, description: Tags in the cloud carry it. }
                platform: { type: string, description: The older place of the same. }
                controlPlaneTopology:
                  type: string
                platformStatus:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    type: { type: string }
