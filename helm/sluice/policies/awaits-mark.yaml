# For SLUICE_TAKE_OVER=pools. The addresses of a new EgressIP stay until the built-in controller has marked it.
# With another number of them it could get a mark that is taken, and with an invalid one it would get none.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-awaits-mark
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["k8s.ovn.org"]
        apiVersions: ["*"]
        operations: ["UPDATE"]
        resources: ["egressips"]
  matchConditions:
    - name: placeholders-without-a-mark
      expression: >-
        !oldObject.metadata.?annotations[?'k8s.ovn.org/egressip-mark'].hasValue()
        && oldObject.?status.?items.orValue([]).exists(item, item.node == '')
  validations:
    - expression: "object.spec.egressIPs == oldObject.spec.egressIPs"
      message: >-
        spec.egressIPs cannot change until the cluster manager of OVN-Kubernetes has given this EgressIP
        its mark. Try again, or delete the EgressIP and create it anew.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-awaits-mark
spec:
  policyName: sluice-awaits-mark
  validationActions: ["Deny"]
