# A tenant's request for egress IPs. The limits are those of core/events/claims.ts.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: egressipclaims.sluice.dev
spec:
  group: sluice.dev
  scope: Namespaced
  names:
    kind: EgressIPClaim
    listKind: EgressIPClaimList
    plural: egressipclaims
    singular: egressipclaim
    shortNames:
      - eipc
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Range
          type: string
          jsonPath: .spec.range
        - name: Addresses
          type: string
          jsonPath: .status.addresses
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Message
          type: string
          priority: 1
          jsonPath: .status.conditions[?(@.type=="Ready")].message
      schema:
        openAPIV3Schema:
          type: object
          description: Asks for egress IPs for the pods of this namespace.
          required: [spec]
          properties:
            apiVersion:
              type: string
              description: API version of the object.
            kind:
              type: string
              description: Kind of the object.
            metadata:
              type: object
              properties:
                # The name becomes the value of a label.
                name:
                  type: string
                  maxLength: 63
            spec:
              type: object
              description: Desired state.
              required: [range]
              x-kubernetes-validations:
                - rule: self.range == oldSelf.range
                  fieldPath: .range
                  message: cannot be changed; delete the claim and create it again
                - rule: >-
                    has(self.addresses)
                    ? has(oldSelf.addresses) && self.addresses == oldSelf.addresses
                    : !has(oldSelf.addresses)
                  fieldPath: .addresses
                  message: cannot be changed; delete the claim and create it again
              properties:
                range:
                  type: string
                  maxLength: 63
                  pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                  description: Name of the EgressIPRange. It cannot be changed.
                podSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: >-
                    Selects pods in this namespace. Default: all pods.
                  properties:
                    matchLabels:
                      type: object
                      maxProperties: 16
                      description: Labels and their values. All of them must match.
                      x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317)
                          message: the key of a label has at most 317 characters
                      additionalProperties:
                        type: string
                        maxLength: 63
                    matchExpressions:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      description: Conditions on labels. All of them, and all matchLabels, must match.
                      items:
                        type: object
                        description: A condition on a label.
                        required: [key, operator]
                        x-kubernetes-validations:
                          - rule: >-
                              (self.operator in ['In', 'NotIn'])
                              == (has(self.values) && self.values.size() > 0)
                            message: In and NotIn need values; Exists and DoesNotExist must not have any
                        properties:
                          key:
                            type: string
                            minLength: 1
                            maxLength: 317
                            description: Key of the label.
                          operator:
                            type: string
                            enum: [In, NotIn, Exists, DoesNotExist]
                            description: How the label is compared.
                          values:
                            type: array
                            maxItems: 64
                            x-kubernetes-list-type: atomic
                            description: Values for In and NotIn.
                            items:
                              type: string
                              maxLength: 63
                addresses:
                  type: array
                  minItems: 1
                  maxItems: 8
                  x-kubernetes-list-type: set
                  description: >-
                    Asks for these addresses, one from each group of the range. They cannot be changed.
                  items:
                    type: string
                    maxLength: 45
                    pattern: '^(([0-9]{1,3}\.){3}[0-9]{1,3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]+)$'
            status:
              type: object
              description: Observed state. Sluice writes it.
              properties:
                addresses:
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: atomic
                  description: The egress IPs of the claim. They never change.
                  items:
                    type: string
                    maxLength: 45
                egressIP:
                  type: string
                  maxLength: 253
                  description: Name of the EgressIP that Sluice has created for the claim.
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of the spec that this status describes.
                conditions:
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  description: >-
                    Ready is True when all addresses have a node. InRange appears, as False, when the
                    claim keeps addresses that it would no longer get.
                  items:
                    type: object
                    description: A condition.
                    required: [type, status]
                    properties:
                      type:
                        type: string
                        maxLength: 316
                        description: Type of the condition.
                      status:
                        type: string
                        enum: ['True', 'False', Unknown]
                        description: True, False or Unknown.
                      reason:
                        type: string
                        maxLength: 1024
                        description: Reason as a single word, for programs.
                      message:
                        type: string
                        maxLength: 32768
                        description: Reason and remedy, for people.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status last changed.
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The generation of the spec that this condition describes.
