# For SLUICE_TAKE_OVER=pools. The annotations of an EgressIP stay when the built-in controller adds its mark.
# If the mark did not fit beside them, the whole cluster manager would fail at its next start.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-leaves-room
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["k8s.ovn.org"]
        apiVersions: ["*"]
        operations: ["CREATE", "UPDATE"]
        resources: ["egressips"]
  matchConditions:
    - name: new-annotations-without-a-mark
      expression: >-
        has(object.metadata.annotations)
        && object.metadata.annotations[?'k8s.ovn.org/egressip-mark'].orValue('') == ''
        && (oldObject == null || object.metadata.?annotations != oldObject.metadata.?annotations)
  variables:
    - { name: all, expression: "object.metadata.annotations" }
    # Adding up more would take seconds, and then exceed the cost limit.
    - { name: areTooMany, expression: "variables.all.size() > 1000" }
  validations:
    - expression: "!('k8s.ovn.org/egressip-mark' in variables.all)"
      message: "The annotation k8s.ovn.org/egressip-mark is empty. Leave it out."
    - expression: "!variables.areTooMany"
      message: "An EgressIP without a mark may have at most 1000 annotations."
    - expression: >-
        variables.areTooMany
        || variables.all.map(key, size(bytes(string(key) + string(variables.all[key])))).sum() <= 262114
      message: "The annotations leave no room for the mark. At most 262114 bytes are allowed."
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-leaves-room
spec:
  policyName: sluice-leaves-room
  validationActions: ["Deny"]
