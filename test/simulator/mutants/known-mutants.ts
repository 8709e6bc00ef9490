/** Known bugs of other controllers, as far as they can be put into this code. */
import { type Mutant, patch } from './mutant.ts';

export const knownMutants: readonly Mutant[] = [
  {
    name: 'a timer that fires early is not set again',
    from: 'Sluice: Node.js fires one timer in five a millisecond early under load',
    world: 'routed',
    seed: 32,
    patches: [
      patch(
        'runtime/timer.ts',
        '    this.#atMs = Infinity;\n    this.#wake();',
        '    if (this.#clock.nowMs() >= atMs) this.#atMs = Infinity;\n    this.#wake();',
      ),
    ],
  },
  {
    name: 'a restart forgets which EgressIP has an address',
    from: 'OVN-Kubernetes: duplicate IP after a restart of the control plane',
    seed: 3,
    needs: 'process killed',
    patches: [
      patch('services/assigner/apply.ts', 'if (isUnassigned(address)) state.assign(', 'void ('),
    ],
  },
  {
    name: 'only nodes on the network of the first address are considered',
    from: 'rule E13',
    seed: 141,
    patches: [
      patch(
        'services/assigner/placement/candidates.ts',
        'const networks = state.pools.networksOf(address);\n' + '  const several',
        'const [first = address] = egressIP.requested.values();\n' +
          '  const networks = state.pools.networksOf(first);\n' +
          '  const several',
      ),
    ],
  },
  {
    name: 'a node that once lacked host-cidrs is never eligible again',
    from: 'OVN-Kubernetes #5966',
    seed: 22,
    patches: [
      patch(
        'services/assigner/state/read-node.ts',
        'node.infrastructureProblem = missingOf(needed, hosts);',
        'node.infrastructureProblem ||= missingOf(needed, hosts);',
      ),
    ],
  },
  {
    name: 'free capacity does not wake the EgressIPs that wait for it',
    from: 'rule E13',
    world: 'cloud',
    seed: 84,
    patches: [
      patch(
        'services/assigner/state/state.ts',
        'if (this.cloud) this.enqueueWaitingFor(',
        'void (',
      ),
      patch(
        'services/assigner/state/cloud.ts',
        'for (const node of left) state.enqueueWaitingFor(node, cause);',
        '',
      ),
    ],
  },
  {
    name: 'an object that was replaced is mistaken for the old one',
    from: 'client-node 2.0.1: no uid is compared',
    seed: 7,
    patches: [
      patch(
        'services/assigner/apply.ts',
        'if (known !== undefined && known !== seen.uid) forget(',
        'void (',
      ),
      patch(
        'services/assigner/apply.ts',
        'readSpec(egressIP, seen);',
        'readSpec(egressIP, { ...seen, uid: known ?? seen.uid });',
      ),
    ],
  },
  {
    name: 'an invalid line of a watch is skipped',
    from: 'client-node 2.0.1',
    seed: 3,
    needs: 'watch line broken',
    patches: [
      patch(
        'adapters/kubernetes/watch.ts',
        "if (event.kind === 'Error' || event.kind === 'Unreadable') {",
        "if (event.kind === 'Unreadable') continue;\n" + "      if (event.kind === 'Error') {",
      ),
    ],
  },
  {
    name: 'a write is forgotten until the watch reports it',
    from: 'KEP-5647',
    seed: 12,
    patches: [
      patch(
        'services/publisher/targets/egressip/kind.ts',
        'if (writesStatus) egressIP.items = items;',
        '',
      ),
      patch(
        'services/publisher/targets/egressip/requests.ts',
        'const former = [...(state.formerHolders.get(egressIP) ?? [])];',
        'const former: EgressIPTarget[] = [];',
      ),
    ],
  },
  {
    name: 'the peer of another cluster is mistaken for our own',
    from: 'openshift/bgp-cloud-connector',
    world: 'aws',
    needs: 'AWS peer of somebody else',
    seed: 36,
    patches: [
      patch(
        'services/aws-sync/plan/change-history.ts',
        "if (peer.owner !== '') return 'other';",
        "if (peer.owner !== '') return 'ours';",
      ),
      patch(
        'adapters/aws/cloud.ts',
        'if (!isOurs) throw foreign(',
        "if (peer.id === '') throw foreign(",
      ),
    ],
  },
  {
    name: 'a source/destination check that was enabled again stays enabled',
    from: 'openshift/bgp-cloud-connector',
    world: 'aws',
    needs: 'AWS check turned on by somebody',
    seed: 40,
    patches: [
      patch(
        'services/aws-sync/plan/source-dest-checks.ts',
        "if (instance.sourceDestCheck === 'off') return draft.ok(what);",
        "if (instance.sourceDestCheck === 'off' || state.interfaceChanges.has(node.name))\n" +
          '    return draft.ok(what);',
      ),
    ],
  },
];
