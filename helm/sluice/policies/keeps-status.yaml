# For SLUICE_TAKE_OVER=pools. The built-in controller keeps running and gives the marks, but its writes leave
# the status and the existing annotations of an EgressIP as they are. They cannot be denied, because mark and
# status come in one patch. Without a running Sluice, no address fails over while this policy exists.
# A new EgressIP gets an item without a node for each address, so that it never gets a mark that is taken.
# The webhook has the same rules (core/pools-admission.ts).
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
        operations: ["CREATE", "UPDATE"]
        resources: ["egressips", "egressips/status"]
  matchConditions:
    - name: new-or-built-in-controller
      expression: >-
        request.operation == 'CREATE' || request.userInfo.username in [
        'system:serviceaccount:ovn-kubernetes:ovnkube-cluster-manager',
        'system:serviceaccount:openshift-ovn-kubernetes:ovn-kubernetes-control-plane']
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          request.operation == 'CREATE' ? []
          : (has(object.status) ? [JSONPatch{op: 'remove', path: '/status'}] : [])
          + (has(oldObject.status) ? [JSONPatch{op: 'add', path: '/status', value: oldObject.status}] : [])
    # The patch that adds a mark replaces all annotations. A loop over the old ones could exceed the cost limit.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          request.operation == 'CREATE' || !has(oldObject.metadata.annotations)
          || object.metadata.?annotations == oldObject.metadata.?annotations ? []
          : [JSONPatch{op: 'add', path: '/metadata/annotations', value: oldObject.metadata.annotations}]
          + object.metadata.?annotations.orValue({}).filter(key, !(key in oldObject.metadata.annotations))
          .map(key, JSONPatch{op: 'add',
          path: '/metadata/annotations/' + jsonpatch.escapeKey(key), value: object.metadata.annotations[key]})
    # An item with a node stays, so that sluice-egressip-status sees it. The CRD refuses a missing list later.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          request.operation != 'CREATE' || object.?spec.?egressIPs.orValue([]).size() == 0
          || object.metadata.?annotations[?'k8s.ovn.org/egressip-mark'].hasValue()
          || object.?status.?items.orValue([]).exists(item, item.?node.orValue('') != '') ? []
          : (has(object.status) ? [] : [JSONPatch{op: 'add', path: '/status', value: {}}])
          + [JSONPatch{op: 'add', path: '/status/items',
          value: object.spec.egressIPs.map(one, {'egressIP': string(one), 'node': ''})}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: sluice-keeps-status
spec:
  policyName: sluice-keeps-status
