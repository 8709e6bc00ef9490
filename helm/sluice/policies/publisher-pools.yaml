# For SLUICE_TAKE_OVER=pools. The built-in controller gives the marks and does not notice those of others.
# If two EgressIPs have the same mark, the whole cluster manager fails at its next start.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-publisher-marks
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["k8s.ovn.org"]
        apiVersions: ["*"]
        operations: ["UPDATE"]
        resources: ["egressips"]
  matchConditions:
    - name: publisher
      expression: "request.userInfo.username == 'system:serviceaccount:sluice:sluice-publisher'"
  validations:
    - expression: >-
        object.metadata.?annotations[?'k8s.ovn.org/egressip-mark']
        == oldObject.metadata.?annotations[?'k8s.ovn.org/egressip-mark']
      message: "The publisher may not write marks while the built-in controller gives them."
