# For SLUICE_TAKE_OVER=pools. The built-in controller keeps running and gives the marks, but its writes leave
# the status and the existing annotations of an EgressIP as they are. They cannot be denied, because mark and
# status come in one patch. Without a running Sluice, no address fails over while this policy exists.
# Adapt the user names if your namespaces or service accounts have other names.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: sluice-keeps-status
spec:
  failurePolicy: Fail
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
      - apiGroups: ["k8s.ovn.org"]
        apiVersions: ["*"]
        operations: ["UPDATE"]
        resources: ["egressips", "egressips/status"]
  matchConditions:
    - name: built-in-controller
      expression: >-
        request.userInfo.username in [
        'system:serviceaccount:ovn-kubernetes:ovnkube-cluster-manager',
        'system:serviceaccount:openshift-ovn-kubernetes:ovn-kubernetes-control-plane']
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          (has(object.status) ? [JSONPatch{op: 'remove', path: '/status'}] : [])
          + (has(oldObject.status) ? [JSONPatch{op: 'add', path: '/status', value: oldObject.status}] : [])
    # The patch that adds a mark replaces all annotations.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          !has(oldObject.metadata.annotations) ? []
          : !has(object.metadata.annotations)
          ? [JSONPatch{op: 'add', path: '/metadata/annotations', value: oldObject.metadata.annotations}]
          : oldObject.metadata.annotations.map(key, JSONPatch{op: 'add',
          path: '/metadata/annotations/' + jsonpatch.escapeKey(key), value: oldObject.metadata.annotations[key]})
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: sluice-keeps-status
spec:
  policyName: sluice-keeps-status
