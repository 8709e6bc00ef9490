# Warns about EgressIPs whose addresses or selectors cannot work. The object is stored nevertheless, so
# that a GitOps tool can apply the rest. Needs Kubernetes 1.31 or newer.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-egressip-spec
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: ["k8s.ovn.org"]
        apiVersions: ["*"]
        operations: ["CREATE", "UPDATE"]
        resources: ["egressips"]
  matchConditions:
    - name: new-spec
      expression: "oldObject == null || object.spec != oldObject.spec"
  variables:
    - name: invalid
      expression: >-
        object.spec.egressIPs.filter(one, !isIP(one) && !one.lowerAscii().startsWith('::ffff:'))
    # Comparing all pairs of a long list would exceed the cost limit.
    - name: addresses
      expression: >-
        object.spec.egressIPs.size() > 100 ? []
        : object.spec.egressIPs.map(one, isIP(one) ? string(ip(one)) : one.lowerAscii())
    - name: duplicates
      expression: >-
        variables.addresses.filter(one, variables.addresses.filter(other, other == one).size() > 1)
    - name: nodeSelector
      expression: "has(object.spec.egressNodeSelector) ? object.spec.egressNodeSelector : {}"
    - name: podSelector
      expression: "has(object.spec.podSelector) ? object.spec.podSelector : {}"
    - name: requirements
      expression: >-
        (has(variables.nodeSelector.matchExpressions) ? variables.nodeSelector.matchExpressions : [])
        + (has(variables.podSelector.matchExpressions) ? variables.podSelector.matchExpressions : [])
        + (has(object.spec.namespaceSelector.matchExpressions)
        ? object.spec.namespaceSelector.matchExpressions : [])
    - name: unreadable
      expression: >-
        variables.requirements.filter(one, !(one.operator in ['In', 'NotIn', 'Exists', 'DoesNotExist'])
        || (one.operator in ['In', 'NotIn']) != (has(one.values) && one.values.size() > 0))
    # The CRD keeps fields that it does not know, so kubectl does not refuse a typo.
    - name: unknown
      expression: >-
        object.spec.filter(field, !(field in
        ['egressIPs', 'namespaceSelector', 'podSelector', 'trafficSelector', 'egressNodeSelector']))
  validations:
    - expression: "variables.unknown.size() == 0"
      message: "The spec has a field that Sluice does not know."
      messageExpression: >-
        'unknown field, which only a newer OVN-Kubernetes could use: spec.' + variables.unknown[0]
    - expression: "object.spec.egressIPs.size() > 0"
      message: "spec.egressIPs is empty: no address will be assigned."
    - expression: "variables.invalid.size() == 0"
      message: "spec.egressIPs has texts that are not IP addresses. They will not be assigned."
      messageExpression: >-
        'not a valid IP address, will not be assigned: ' + variables.invalid.join(', ')
    - expression: "variables.duplicates.size() == 0"
      message: "spec.egressIPs lists an address more than once."
      messageExpression: >-
        'listed more than once in spec.egressIPs: ' + variables.duplicates[0]
    - expression: "variables.unreadable.size() == 0"
      message: "A selector is invalid and matches nothing."
      messageExpression: >-
        'invalid selector, matches nothing: ' + variables.unreadable[0].key + ' '
        + variables.unreadable[0].operator
        + ' (In and NotIn need values; Exists and DoesNotExist must not have any)'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-egressip-spec
spec:
  policyName: sluice-egressip-spec
  validationActions: ["Warn"]
