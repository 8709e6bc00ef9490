# Addresses from which Sluice serves claims. The limits are those of core/events/claims.ts.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: egressipranges.sluice.dev
spec:
  group: sluice.dev
  scope: Cluster
  names:
    kind: EgressIPRange
    listKind: EgressIPRangeList
    plural: egressipranges
    singular: egressiprange
    shortNames:
      - eipr
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Total
          type: integer
          jsonPath: .status.total
        - name: Used
          type: integer
          jsonPath: .status.used
        - name: Held
          type: integer
          jsonPath: .status.held
        - name: Free
          type: integer
          jsonPath: .status.free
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
          description: Addresses that the selected namespaces may claim as egress IPs.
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
              required: [groups, namespaceSelector]
              properties:
                groups:
                  type: array
                  minItems: 1
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  description: >-
                    A claim gets one address from each group. Make a group for each zone or IP family.
                  items:
                    type: object
                    description: A group of addresses.
                    required: [name, addresses]
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        description: Name of the group, unique in the range.
                        x-kubernetes-validations:
                          - rule: >-
                              self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                            message: >-
                              must consist of lower-case letters, digits, "-" and ".", and begin and
                              end with a letter or digit
                      addresses:
                        type: array
                        minItems: 1
                        maxItems: 64
                        x-kubernetes-list-type: atomic
                        description: >-
                          Each entry is an address, FIRST-LAST or a CIDR. LAST may be only the last part
                          (203.0.113.100-109), and a netmask may stand for the prefix length.
                        items:
                          type: string
                          maxLength: 100
                          x-kubernetes-validations:
                            - rule: >-
                                self.matches(r'^[\s\xa0]*(([0-9]{1,3}\.){3}[0-9]{1,3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]+)([\s\xa0]*[-‐-―−/][\s\xa0]*[0-9a-fA-F:.]+|[\s\xa0]+255\.[0-9.]+)?[\s\xa0]*$')
                              message: >-
                                must be one address, FIRST-LAST or a CIDR, such as 203.0.113.100,
                                203.0.113.100-109 or 203.0.113.96/28
                namespaceSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: >-
                    Selects the namespaces that may claim. An empty selector ({}) allows all.
                  properties:
                    matchLabels:
                      type: object
                      maxProperties: 16
                      description: Labels and their values. All of them must match.
                      x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317)
                          message: the key of a label has at most 317 characters
                        # An unchanged value passes, so a stored object and its status stay writable.
                        - rule: >-
                            oldSelf.hasValue() && oldSelf.value() == self ||
                            self.all(key,
                            key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$')
                            && key.indexOf('/') <= 253)
                          optionalOldSelf: true
                          message: >-
                            a label key must be like app or example.com/app, with a prefix that is a
                            DNS name in lower case; the rest must have at most 63 letters, digits,
                            "-", "_" and ".", and begin and end with a letter or digit
                        - rule: >-
                            oldSelf.hasValue() && oldSelf.value() == self ||
                            self.all(key, self[key].matches(r'^([A-Za-z0-9]([-\w.]*[A-Za-z0-9])?)?$'))
                          optionalOldSelf: true
                          message: >-
                            a label value must consist of letters, digits, "-", "_" and ".", and
                            begin and end with a letter or digit
                      additionalProperties:
                        type: string
                        maxLength: 63
                    matchExpressions:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      description: Conditions on labels. All of them, and all matchLabels, must match.
                      x-kubernetes-validations:
                        - rule: >-
                            oldSelf.hasValue() && oldSelf.value() == self ||
                            self.all(one,
                            one.key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$')
                            && one.key.indexOf('/') <= 253)
                          optionalOldSelf: true
                          message: >-
                            a label key must be like app or example.com/app, with a prefix that is a
                            DNS name in lower case; the rest must have at most 63 letters, digits,
                            "-", "_" and ".", and begin and end with a letter or digit
                        - rule: >-
                            oldSelf.hasValue() && oldSelf.value() == self ||
                            self.all(one, !has(one.values) ||
                            one.values.all(value, value.matches(r'^([A-Za-z0-9]([-\w.]*[A-Za-z0-9])?)?$')))
                          optionalOldSelf: true
                          message: >-
                            a label value must consist of letters, digits, "-", "_" and ".", and
                            begin and end with a letter or digit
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
                maxPerNamespace:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 10000
                  default: 1
                  description: >-
                    How many claims of one namespace get addresses. Its claims and the holds of its
                    deleted claims together are at most twice as many.
                holdFor:
                  type: string
                  minLength: 2
                  maxLength: 24
                  default: 168h
                  description: >-
                    How long a released address is given to no other claim, such as 7d or 1h30m. With
                    0s it is reused at once.
                  x-kubernetes-validations:
                    - rule: >-
                        self.matches(r'^[\s\xa0]*([0-9]{1,9}(\.[0-9]{1,2})?[\s\xa0]*([smhdwy]|(sec|second|min|minute|hour|day|week|year)s?)[\s\xa0]*)+$')
                      message: >-
                        must be a duration in d, h, m or s, such as 7d, 1h30m or 0s
                endHolds:
                  type: array
                  maxItems: 2000
                  x-kubernetes-list-type: atomic
                  description: These addresses are not held. Remove an entry after its hold has ended.
                  items:
                    type: string
                    maxLength: 45
                    x-kubernetes-validations:
                      - rule: >-
                          self.matches(r'^(([0-9]{1,3}\.){3}[0-9]{1,3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]+)$')
                        message: >-
                          must be one IP address without spaces, such as 203.0.113.100 or
                          2001:db8::a0
                handOver:
                  type: array
                  maxItems: 2000
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [address]
                  description: >-
                    Only the named claim may get the address. It gets it despite a hold, once nothing
                    else uses it, in place of the address that it has of that group.
                  items:
                    type: object
                    description: An address and the claim that gets it.
                    required: [address, claim]
                    properties:
                      address:
                        type: string
                        maxLength: 45
                        description: An address of the range.
                        x-kubernetes-validations:
                          - rule: >-
                              self.matches(r'^(([0-9]{1,3}\.){3}[0-9]{1,3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]+)$')
                            message: >-
                              must be one IP address without spaces, such as 203.0.113.100 or
                              2001:db8::a0
                      claim:
                        type: string
                        maxLength: 127
                        description: NAMESPACE/NAME of the claim.
                        x-kubernetes-validations:
                          - rule: >-
                              self.matches(r'^[-a-z0-9]+/[-a-z0-9.]+$')
                            message: >-
                              must be NAMESPACE/NAME of a claim, such as shop/web
                egressNodeSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: >-
                    Selects the nodes that may host the addresses. It is passed on to each EgressIP.
                    In assist, it needs a platform whose CRD of EgressIP has that field.
                  properties:
                    matchLabels:
                      type: object
                      maxProperties: 16
                      description: Labels and their values. All of them must match.
                      x-kubernetes-validations:
                        - rule: self.all(key, key.size() <= 317)
                          message: the key of a label has at most 317 characters
                        # An unchanged value passes, so a stored object and its status stay writable.
                        - rule: >-
                            oldSelf.hasValue() && oldSelf.value() == self ||
                            self.all(key,
                            key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$')
                            && key.indexOf('/') <= 253)
                          optionalOldSelf: true
                          message: >-
                            a label key must be like app or example.com/app, with a prefix that is a
                            DNS name in lower case; the rest must have at most 63 letters, digits,
                            "-", "_" and ".", and begin and end with a letter or digit
                        - rule: >-
                            oldSelf.hasValue() && oldSelf.value() == self ||
                            self.all(key, self[key].matches(r'^([A-Za-z0-9]([-\w.]*[A-Za-z0-9])?)?$'))
                          optionalOldSelf: true
                          message: >-
                            a label value must consist of letters, digits, "-", "_" and ".", and
                            begin and end with a letter or digit
                      additionalProperties:
                        type: string
                        maxLength: 63
                    matchExpressions:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      description: Conditions on labels. All of them, and all matchLabels, must match.
                      x-kubernetes-validations:
                        - rule: >-
                            oldSelf.hasValue() && oldSelf.value() == self ||
                            self.all(one,
                            one.key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$')
                            && one.key.indexOf('/') <= 253)
                          optionalOldSelf: true
                          message: >-
                            a label key must be like app or example.com/app, with a prefix that is a
                            DNS name in lower case; the rest must have at most 63 letters, digits,
                            "-", "_" and ".", and begin and end with a letter or digit
                        - rule: >-
                            oldSelf.hasValue() && oldSelf.value() == self ||
                            self.all(one, !has(one.values) ||
                            one.values.all(value, value.matches(r'^([A-Za-z0-9]([-\w.]*[A-Za-z0-9])?)?$')))
                          optionalOldSelf: true
                          message: >-
                            a label value must consist of letters, digits, "-", "_" and ".", and
                            begin and end with a letter or digit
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
            status:
              type: object
              description: Observed state. Sluice writes it, and it is the only record of the holds.
              # Helm and Flux take an object without a status for ready.
              default:
                observedGeneration: 0
              properties:
                total:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 1000000000000000
                  description: Addresses in the range. All counts end at 10^15.
                used:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 1000000000000000
                  description: Addresses of claims, other EgressIPs, nodes and the network itself.
                held:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 1000000000000000
                  description: Released addresses that are not yet given to others.
                free:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 1000000000000000
                  description: Addresses that a new claim can get.
                groups:
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: atomic
                  description: The counts of each group.
                  items:
                    type: object
                    description: The counts of a group.
                    required: [name]
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        description: Name of the group.
                      total:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 1000000000000000
                        description: Addresses in the group.
                      free:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 1000000000000000
                        description: Addresses of the group that a new claim can get.
                holds:
                  type: array
                  maxItems: 2000
                  x-kubernetes-list-type: atomic
                  description: Released addresses that firewalls may still trust.
                  items:
                    type: object
                    description: A hold.
                    required: [address, since]
                    properties:
                      address:
                        type: string
                        maxLength: 45
                        description: The address.
                      since:
                        type: string
                        format: date-time
                        description: When it was released. The hold ends holdFor later.
                      claim:
                        type: string
                        maxLength: 127
                        description: >-
                          NAMESPACE/NAME of the claim that gets it back. Absent if another EgressIP
                          had the address.
                      namespaceUID:
                        type: string
                        maxLength: 63
                        description: A new namespace of the same name does not get the address.
                others:
                  type: array
                  maxItems: 2000
                  x-kubernetes-list-type: atomic
                  description: >-
                    Addresses of the range that other EgressIPs list. One that they release is held.
                  items:
                    type: string
                    maxLength: 45
                allHeldSince:
                  type: string
                  format: date-time
                  description: After a restore or too many holds, all free addresses are held.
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
                    Ready is True with the reason Available, or False with Invalid, Overlaps,
                    Unreachable, Full, TooManyHolds or AllHeld.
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
