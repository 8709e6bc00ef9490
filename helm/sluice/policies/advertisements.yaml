# The RouteAdvertisements of a networkRef is named after the uid of its network, and a role cannot name
# it. So the publisher may change any name, and this policy limits it to its own objects (ADR 63).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-publisher-advertisements
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["k8s.ovn.org"]
        apiVersions: ["*"]
        operations: ["UPDATE", "DELETE"]
        resources: ["routeadvertisements"]
  matchConditions:
    - name: publisher
      expression: "request.userInfo.username == 'system:serviceaccount:sluice:sluice-publisher'"
  validations:
    # The stored object counts, so the publisher cannot make an object its own by labelling it.
    - expression: >-
        oldObject.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('')
        in ['cudn-bgp-routing-operator', 'bgp-cloud-connector']
        || (has(oldObject.metadata.managedFields)
        && oldObject.metadata.managedFields.exists(one, one.manager == 'sluice'))
      message: "The publisher may not change objects that Sluice did not create."
    - expression: >-
        oldObject.metadata.name.matches('^cudn-bgp-|^bgp-cc-(route-advertisements|ref-[0-9a-f]{32})$')
      message: "The publisher may only change RouteAdvertisements with a name that Sluice uses."
