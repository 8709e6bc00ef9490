# An admission policy adds the line for assist to each egressNodeSelector that lacks it.
#
# Works in assist, with OVN-Kubernetes 1.5 and Kubernetes 1.36. The selector stays with the tool that
# wrote it. Argo CD may show it as OutOfSync, so prefer the line in your files there.
#
#   kubectl apply -f two-tenants.yaml
#   kubectl apply -f avoid-line-policy.yaml
#
# The policy is active after a few seconds. An EgressIP that exists gets the line by an empty patch:
#
#   until kubectl patch egressip/bank --type=merge -p '{}' -o yaml | grep sluice.dev/avoid; do sleep 1; done
#   kubectl wait egressip/bank --for=jsonpath='{.spec.egressNodeSelector.matchExpressions[0].operator}'=DoesNotExist
#
# The lines stay when the policy goes:
#
#   kubectl delete mutatingadmissionpolicy,mutatingadmissionpolicybinding add-avoid-line
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: add-avoid-line
spec:
  failurePolicy: Ignore
  reinvocationPolicy: Never
  matchConstraints:
    # Sluice adds the line to the EgressIPs of claims.
    objectSelector:
      matchExpressions: [{ key: sluice.dev/claim, operator: DoesNotExist }]
    resourceRules:
      - apiGroups: [k8s.ovn.org]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [egressips]
  matchConditions:
    - name: has-a-selector
      expression: object.spec.?egressNodeSelector.hasValue()
    # The egress label needs no line, and the line cannot move an address that is pinned to a node.
    - name: needs-the-line
      expression: >-
        !object.spec.?egressNodeSelector.?matchLabels.orValue({}).exists(key,
        key in ['k8s.ovn.org/egress-assignable', 'kubernetes.io/hostname'])
        && !object.spec.?egressNodeSelector.?matchExpressions.orValue([]).exists(rule,
        rule.key == 'sluice.dev/avoid'
        || (rule.key == 'k8s.ovn.org/egress-assignable' && rule.operator in ['Exists', 'In']))
    # A controller that writes only a status or an annotation must not change the spec by that.
    - name: is-no-write-of-a-controller
      expression: >-
        request.operation == 'CREATE' || object.spec != oldObject.spec
        || !request.userInfo.username.startsWith('system:')
  variables:
    - { name: path, expression: "'/spec/egressNodeSelector/matchExpressions'" }
    - { name: line, expression: "{'key': 'sluice.dev/avoid', 'operator': 'DoesNotExist'}" }
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          has(object.spec.egressNodeSelector.matchExpressions)
          ? [JSONPatch{op: 'add', path: variables.path + '/-', value: variables.line}]
          : [JSONPatch{op: 'add', path: variables.path, value: [variables.line]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: add-avoid-line
spec:
  policyName: add-avoid-line
