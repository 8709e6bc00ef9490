# Who may write the addresses in the status of an EgressIP: Sluice's publisher, and the cluster manager
# of OVN-Kubernetes. Nodes follow the status, so a tenant who could write it could take the address of
# another tenant. Works with and without a status subresource, and does not limit other status fields.
# Adapt the user names if your namespaces or service accounts have other names.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-egressip-status
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["k8s.ovn.org"]
        apiVersions: ["*"]
        operations: ["CREATE", "UPDATE"]
        resources: ["egressips", "egressips/status"]
  matchConditions:
    - name: not-a-controller
      expression: >-
        !(request.userInfo.username in [
        'system:serviceaccount:sluice:sluice-publisher',
        'system:serviceaccount:ovn-kubernetes:ovnkube-cluster-manager',
        'system:serviceaccount:openshift-ovn-kubernetes:ovn-kubernetes-control-plane'])
  variables:
    - name: items
      expression: "has(object.status) && has(object.status.items) ? object.status.items : []"
    - name: oldItems
      expression: >-
        oldObject != null && has(oldObject.status) && has(oldObject.status.items)
        ? oldObject.status.items : []
  validations:
    # In pools, admission gives a new EgressIP an item without a node for each address.
    - expression: >-
        variables.items == variables.oldItems
        || (request.operation == 'CREATE' && variables.items.all(item, item.node == '')
        && variables.items.map(item, item.egressIP) == object.spec.egressIPs)
      message: >-
        status.items of an EgressIP can only be written by the control plane. Leave it out of your manifest.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-egressip-status
spec:
  policyName: sluice-egressip-status
  validationActions: ["Deny"]
