# BGP sessions between a cluster and its neighbors: one object for each cluster, named "cluster".
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: cudnbgpconfigs.networking.openshift.io
spec:
  group: networking.openshift.io
  scope: Cluster
  names:
    kind: CUDNBgpConfig
    listKind: CUDNBgpConfigList
    plural: cudnbgpconfigs
    singular: cudnbgpconfig
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Sessions
          type: string
          description: Whether all BGP sessions are established.
          jsonPath: .status.conditions[?(@.type=="SessionsEstablished")].status
        - name: Local ASN
          type: integer
          priority: 1
          jsonPath: .spec.bgp.localASN
        - name: Liveness
          type: string
          priority: 1
          jsonPath: .spec.bgp.livenessDetection
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            BGP sessions between the router nodes of the cluster and their neighbors. There is one
            object, named cluster.
          required:
            - spec
          x-kubernetes-validations:
            - rule: self.metadata.name == 'cluster'
              message: a CUDNBgpConfig must be named "cluster"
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
                - bgp
                - routerNodeSelector
              x-kubernetes-validations:
                - rule: >-
                    !has(self.aws) || !has(self.bgp.availabilityZones)
                    || size(self.bgp.availabilityZones) == 0
                  message: >-
                    set either aws or bgp.availabilityZones, not both; with aws, Sluice discovers
                    the zones and neighbors
                - rule: >-
                    has(self.aws) || has(self.bgp.availabilityZones)
                    && size(self.bgp.availabilityZones) > 0
                  message: bgp.availabilityZones is required without aws
              properties:
                routerNodeSelector:
                  type: object
                  maxProperties: 64
                  x-kubernetes-validations:
                    - rule: self.all(key, size(key) <= 317)
                      message: the key of a label must have at most 317 characters
                  description: >-
                    Labels of the router nodes. A node must have all of them. An empty selector ({})
                    matches every node, including the control plane.
                  additionalProperties:
                    type: string
                    maxLength: 63
                    x-kubernetes-validations:
                      - rule: >-
                          self.matches(r'^([A-Za-z0-9]([-\w.]*[A-Za-z0-9])?)?$')
                        message: >-
                          must consist of letters, digits, "-", "_" and ".", and begin and end with
                          a letter or digit
                allowedSubnets:
                  type: array
                  minItems: 1
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                  description: >-
                    Ranges that the subnets of CUDNBgpRoutings must be in. Default: 10.0.0.0/8,
                    172.16.0.0/12, 192.168.0.0/16, 100.64.0.0/10, fc00::/7, and global IPv6 subnets
                    of /48 or smaller. Addresses of
                    neighbors, nodes, pods and services, and loopback, link-local and multicast
                    addresses, are never allowed.
                  items:
                    type: string
                    maxLength: 43
                    description: A range with its prefix length, such as 10.96.0.0/11.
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
                          an allowed subnet must be a network in canonical form, such as
                          10.96.0.0/11 or fd00::/8
                bgp:
                  type: object
                  description: Settings of the BGP sessions.
                  required:
                    - localASN
                  properties:
                    localASN:
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 4294967295
                      description: Autonomous system number (ASN) of the router nodes.
                    livenessDetection:
                      type: string
                      enum:
                        - bfd
                        - bgp-keepalive
                      default: bgp-keepalive
                      description: >-
                        How a failed neighbor is detected. bfd takes about a second and must be
                        enabled on the neighbors. bgp-keepalive takes the hold time of BGP.
                    connectTime:
                      type: string
                      minLength: 2
                      maxLength: 12
                      description: >-
                        Time between two attempts to connect to a neighbor, in whole seconds from 1s
                        to 65535s, such as 10s, 2m or 1h30m. After a neighbor has recovered, its
                        session may take this long to come back.
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches(r'^([0-9]+h)?([0-9]+m)?([0-9]+s)?$')
                          message: >-
                            must be a duration in h, m and s without spaces, such as 10s or 1h30m
                        - rule: >-
                            duration(self) >= duration('1s') && duration(self) <= duration('65535s')
                          message: connectTime must be whole seconds, from 1s to 65535s
                    holdTime:
                      type: string
                      minLength: 2
                      maxLength: 12
                      description: >-
                        Without BFD, a neighbor keeps the routes of a dead node for this long. In
                        whole seconds from 3s to 65535s, such as 9s. The default for new sessions is
                        30s, or 90s on AWS. Sessions that run without timers keep FRR's 180s, and so
                        does a config with another connectTime than 10s. A change restarts the
                        sessions.
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches(r'^([0-9]+h)?([0-9]+m)?([0-9]+s)?$')
                          message: >-
                            must be a duration in h, m and s without spaces, such as 9s or 1m30s
                        - rule: >-
                            duration(self) >= duration('3s') && duration(self) <= duration('65535s')
                          message: holdTime must be whole seconds, from 3s to 65535s
                    availabilityZones:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      description: >-
                        Groups of router nodes with the same neighbors. Required without aws, not
                        allowed with it.
                      items:
                        type: object
                        description: A group of router nodes and their neighbors.
                        required:
                          - nodeSelector
                          - neighbors
                        properties:
                          nodeSelector:
                            type: object
                            maxProperties: 64
                            x-kubernetes-validations:
                              - rule: self.all(key, size(key) <= 317)
                                message: the key of a label must have at most 317 characters
                            description: >-
                              Labels of the nodes in this zone, in addition to routerNodeSelector.
                              If both contain the same label, the value here is used. An empty
                              selector ({}) matches all router nodes.
                            additionalProperties:
                              type: string
                              maxLength: 63
                              x-kubernetes-validations:
                                - rule: >-
                                    self.matches(r'^([A-Za-z0-9]([-\w.]*[A-Za-z0-9])?)?$')
                                  message: >-
                                    must consist of letters, digits, "-", "_" and ".", and begin and
                                    end with a letter or digit
                          neighbors:
                            type: array
                            minItems: 1
                            maxItems: 32
                            x-kubernetes-list-type: atomic
                            description: The neighbors of each node in this zone.
                            items:
                              type: object
                              description: A BGP neighbor.
                              required:
                                - address
                                - remoteASN
                              properties:
                                address:
                                  type: string
                                  maxLength: 45
                                  description: Its IP address, IPv4 or IPv6.
                                  x-kubernetes-validations:
                                    # This equals isIP, which Kubernetes 1.30 lacks.
                                    - rule: >-
                                        (self.matches('(?i)^([0-9a-f]{1,4}:){7}[0-9a-f]{1,4}$|^(([0-9a-f]{1,4}:){6})?[0-9]+[.][0-9.]+$')
                                        || self.matches('(?i)^([0-9a-f]{1,4}(:[0-9a-f]{1,4})*)?::(([0-9a-f]{1,4}:)*([0-9a-f]{1,4}|[0-9]+[.][0-9.]+))?$')
                                        && !self.matches('([^:]+:+){6}[^:]+(:+|[.])[^:]'))
                                        && (!self.contains('.') || self.matches(r'(^|:)((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])\b[.]?){4}\b$'))
                                        && !self.matches('(?i)^[0:]*:ffff:([^:]+:[^:]+|[0-9]+[.].*)$|^(0+:){5}ffff:')
                                      message: the address of a neighbor must be an IP address
                                remoteASN:
                                  type: integer
                                  format: int64
                                  minimum: 1
                                  maximum: 4294967295
                                  description: Its autonomous system number.
                aws:
                  type: object
                  description: >-
                    Uses AWS VPC Route Servers as neighbors. Sluice discovers the zones and
                    neighbors, and manages the Route Server peers and source/destination checks.
                  required:
                    - region
                    - routeServerIDs
                  properties:
                    region:
                      type: string
                      minLength: 1
                      maxLength: 63
                      description: AWS region of the Route Servers, such as us-east-1.
                      x-kubernetes-validations:
                        - rule: >-
                            self.matches(r'^[a-z0-9-]+$')
                          message: >-
                            must be the code of a region, such as us-east-1
                    routeServerIDs:
                      type: array
                      minItems: 1
                      maxItems: 32
                      x-kubernetes-list-type: set
                      description: The Route Servers whose endpoints are the neighbors.
                      items:
                        type: string
                        maxLength: 64
                        description: ID of a Route Server, such as rs-0abc123456789abcd.
                        x-kubernetes-validations:
                          - rule: >-
                              self.matches(r'^rs-[0-9a-z]+$')
                            message: >-
                              must be the ID of a Route Server, such as rs-0abc123456789abcd
                    adoptionPolicy:
                      type: string
                      enum:
                        - IfMatches
                        - IfUntagged
                        - Never
                      default: IfMatches
                      description: >-
                        What to do with an existing Route Server peer without an owner tag at the
                        address of a router node. IfMatches adopts it if its ASN and liveness
                        detection are correct. IfUntagged adopts it, and replaces it if they differ.
                        Never leaves it unchanged.
                    sourceDestCheckScope:
                      type: string
                      enum:
                        - RouterNodes
                        - AllNodes
                      default: RouterNodes
                      description: The nodes whose source/destination check is turned off.
                    restoreSourceDestCheck:
                      type: boolean
                      default: false
                      description: >-
                        Whether Sluice turns the source/destination check on again when a node no
                        longer needs it off. Applies only if Sluice turned it off.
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
                    Summary of the conditions. Pending: only for routings. Configuring: in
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
                aws:
                  type: object
                  description: Resources in AWS. Present only with spec.aws.
                  properties:
                    routeServers:
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      description: The Route Servers in spec.aws.routeServerIDs that exist.
                      items:
                        type: object
                        description: A Route Server.
                        required:
                          - routeServerID
                          - remoteASN
                        properties:
                          routeServerID:
                            type: string
                            maxLength: 64
                            description: Its ID.
                          remoteASN:
                            type: integer
                            format: int64
                            description: Its autonomous system number (remoteASN of the neighbors).
                          endpoints:
                            type: array
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                            description: Its endpoints.
                            items:
                              type: object
                              description: >-
                                An endpoint. It is a neighbor of the router nodes in its zone.
                              required:
                                - endpointID
                                - availabilityZone
                                - address
                              properties:
                                endpointID:
                                  type: string
                                  maxLength: 64
                                  description: Its ID, such as rse-0abc1111.
                                availabilityZone:
                                  type: string
                                  maxLength: 64
                                  description: The availability zone of its subnet.
                                address:
                                  type: string
                                  maxLength: 64
                                  description: The IP address of its network interface.
