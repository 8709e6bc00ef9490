# Who may write the mark of an EgressIP (the annotation k8s.ovn.org/egressip-mark). It replaces the
# policy of the same name in the OVN-Kubernetes chart, which allows only the cluster manager to add a
# mark. Here Sluice's publisher may also add a mark, and restore one that was removed. The cluster
# manager keeps its permission, so handing back needs no change here.
# The chart installs a copy named sluice-egressip-mark, and leaves the platform's policy alone.
# Adapt the user names if your namespaces or service accounts have other names.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: egressip-mark-annotation-validation
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["k8s.ovn.org"]
        apiVersions: ["v1"]
        operations: ["CREATE", "UPDATE"]
        resources: ["egressips"]
  variables:
    - name: mark
      expression: >-
        has(object.metadata.annotations) &&
        'k8s.ovn.org/egressip-mark' in object.metadata.annotations
        ? object.metadata.annotations['k8s.ovn.org/egressip-mark'] : ''
    - name: oldMark
      expression: >-
        oldObject != null && has(oldObject.metadata.annotations) &&
        'k8s.ovn.org/egressip-mark' in oldObject.metadata.annotations
        ? oldObject.metadata.annotations['k8s.ovn.org/egressip-mark'] : ''
    - name: mayMark
      expression: >-
        request.userInfo.username in [
        'system:serviceaccount:sluice:sluice-publisher',
        'system:serviceaccount:ovn-kubernetes:ovnkube-cluster-manager',
        'system:serviceaccount:openshift-ovn-kubernetes:ovn-kubernetes-control-plane']
  validations:
    - expression: "request.operation != 'CREATE' || variables.mark == ''"
      message: >-
        EgressIP resources cannot be created with the "k8s.ovn.org/egressip-mark" annotation. This
        annotation is managed by the system.
    - expression: "request.operation != 'UPDATE' || variables.oldMark == '' || variables.mark == variables.oldMark"
      message: 'The "k8s.ovn.org/egressip-mark" annotation cannot be changed or removed once it is set.'
    - expression: "request.operation != 'UPDATE' || variables.oldMark != '' || variables.mark == '' || variables.mayMark"
      message: 'The "k8s.ovn.org/egressip-mark" annotation can only be added by the control plane.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: egressip-mark-annotation-validation-binding
spec:
  policyName: egressip-mark-annotation-validation
  validationActions: ["Deny"]
