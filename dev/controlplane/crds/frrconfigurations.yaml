# The input of frr-k8s: the BGP sessions of the nodes that an object selects. It has the fields and
# defaults of 0.0.27, except those for EVPN, next hops and prepending.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: frrconfigurations.frrk8s.metallb.io
spec:
  group: frrk8s.metallb.io
  scope: Namespaced
  names:
    kind: FRRConfiguration
    listKind: FRRConfigurationList
    plural: frrconfigurations
    singular: frrconfiguration
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            status: { type: object }
            spec:
              type: object
              properties:
                nodeSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: The nodes this is for; absent or empty means every node.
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
                raw:
                  type: object
                  description: Lines put at the end of FRR's own configuration.
                  properties:
                    priority: { type: integer }
                    rawConfig: { type: string }
                bgp:
                  type: object
                  properties:
                    bfdProfiles:
                      type: array
                      items:
                        type: object
                        required: [name]
                        properties:
                          name: { type: string }
                          receiveInterval:
                            { type: integer, format: int32, minimum: 10, maximum: 60000 }
                          transmitInterval:
                            { type: integer, format: int32, minimum: 10, maximum: 60000 }
                          detectMultiplier:
                            { type: integer, format: int32, minimum: 2, maximum: 255 }
                          echoInterval:
                            { type: integer, format: int32, minimum: 10, maximum: 60000 }
                          minimumTtl:
                            { type: integer, format: int32, minimum: 1, maximum: 254 }
                          echoMode: { type: boolean }
                          passiveMode: { type: boolean }
                    routers:
                      type: array
                      maxItems: 50
                      description: One for each VRF.
                      items:
                        type: object
                        required: [asn]
                        properties:
                          asn:
                            { type: integer, format: int64, minimum: 0, maximum: 4294967295 }
                          id: { type: string }
                          vrf: { type: string, description: Empty means the default VRF. }
                          prefixes: { type: array, items: { type: string } }
                          imports:
                            type: array
                            items:
                              type: object
                              properties: { vrf: { type: string } }
                          neighbors:
                            type: array
                            items:
                              type: object
                              properties:
                                address: { type: string }
                                interface: { type: string }
                                asn:
                                  { type: integer, format: int64, minimum: 0, maximum: 4294967295 }
                                localASN:
                                  { type: integer, format: int64, minimum: 1, maximum: 4294967295 }
                                allowAsIn: { type: string }
                                addressFamilies:
                                  type: array
                                  maxItems: 2
                                  default: [unicast]
                                  items: { type: string, enum: [unicast, evpn] }
                                dynamicASN: { type: string, enum: [internal, external] }
                                sourceaddress: { type: string }
                                port: { type: integer, minimum: 0, maximum: 16384 }
                                password: { type: string }
                                passwordSecret:
                                  type: object
                                  x-kubernetes-map-type: atomic
                                  properties:
                                    name: { type: string }
                                    namespace: { type: string }
                                holdTime: { type: string }
                                keepaliveTime: { type: string }
                                connectTime:
                                  type: string
                                  x-kubernetes-validations:
                                    - message: connect time should be from 1 to 65535 seconds
                                      rule: >-
                                        duration(self).getSeconds() >= 1
                                        && duration(self).getSeconds() <= 65535
                                    - message: connect time should be of whole seconds
                                      rule: duration(self).getMilliseconds() % 1000 == 0
                                ebgpMultiHop: { type: boolean }
                                bfdProfile: { type: string }
                                enableGracefulRestart: { type: boolean }
                                disableMP: { type: boolean, default: false }
                                dualStackAddressFamily: { type: boolean, default: false }
                                toAdvertise:
                                  type: object
                                  properties:
                                    allowed:
                                      type: object
                                      properties:
                                        mode:
                                          { type: string, enum: [all, filtered], default: filtered }
                                        prefixes: { type: array, items: { type: string } }
                                    withLocalPref:
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          localPref: { type: integer, format: int32 }
                                          prefixes:
                                            type: array
                                            minItems: 1
                                            items: { type: string }
                                    withCommunity:
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          community: { type: string }
                                          prefixes:
                                            type: array
                                            minItems: 1
                                            items: { type: string }
                                toReceive:
                                  type: object
                                  properties:
                                    allowed:
                                      type: object
                                      properties:
                                        mode:
                                          { type: string, enum: [all, filtered], default: filtered }
                                        prefixes:
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              prefix: { type: string, format: cidr }
                                              le: { type: integer, minimum: 1, maximum: 128 }
                                              ge: { type: integer, minimum: 1, maximum: 128 }
