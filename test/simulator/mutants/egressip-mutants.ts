/**
 * Known bugs, of upstream, of others and of our own: each is put back into the code by a patch of
 * its text while it is loaded. No shipped file contains any of them.
 */
import { type Mutant, patch } from './mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'one address is assigned to two EgressIPs',
    from: 'rule E11',
    seed: 4,
    patches: [
      patch(
        'services/assigner/placement/place.ts',
        'if (owner !== undefined && owner !== egressIP)',
        'if (owner?.name === "")',
      ),
    ],
  },
  {
    name: 'a node gets two addresses of one EgressIP',
    from: 'rule E10',
    seed: 3,
    patches: [
      patch(
        'services/assigner/placement/candidates.ts',
        'if (own?.has(node.name) === true) return true;',
        '',
      ),
    ],
  },
  {
    name: 'a freed address does not wake the EgressIPs that wait for it',
    from: 'rule E14',
    seed: 130,
    patches: [
      patch(
        'services/assigner/placement/release.ts',
        '  state.enqueueRequesters(address, egressIP.causes[0], egressIP);\n',
        '',
      ),
      patch(
        'services/assigner/apply.ts',
        'state.requesters.delete(address, egressIP);\n' +
          '    compareOwner(state, address, owner, cause);\n',
        'state.requesters.delete(address, egressIP);\n    state.oldest.delete(address);\n',
      ),
    ],
  },
  {
    name: 'a node that becomes eligible does not wake the EgressIPs that wait for it',
    from: 'rule E13',
    seed: 3,
    patches: [
      patch(
        'services/assigner/apply.ts',
        'for (const group of touched) for (const egressIP of group.waiting) ' +
          'state.enqueue(egressIP, cause);',
        '',
      ),
    ],
  },
  {
    name: 'a restart without a log moves assigned addresses',
    from: 'rule E12',
    needs: 'all streams lost',
    seed: 25,
    patches: [
      patch(
        'services/assigner/placement/release.ts',
        'if (egressIP.decided === undefined && egressIP.adopted === undefined) ' +
          'adopt(state, egressIP);',
        '',
      ),
    ],
  },
  {
    name: 'fwmarks found in the cluster are allocated again',
    from: 'rule E17',
    seed: 7,
    patches: [patch('services/assigner/apply.ts', '  observeMark(state, egressIP, seen);', '')],
  },
  {
    name: 'the capacity of a node is not counted',
    from: 'rule C4',
    world: 'cloud',
    seed: 61,
    patches: [
      patch(
        'services/assigner/placement/capacity.ts',
        'return capacityLeft(node, family, assigned, text) > 0;',
        'return true;',
      ),
    ],
  },
  {
    name: 'a node without host-cidrs blocks all assignment',
    from: 'rule E3',
    seed: 3,
    patches: [
      patch(
        'services/assigner/placement/place.ts',
        '  clearAwaitingBetterNode(egressIP);\n' + '  const open',
        '  for (const node of state.nodes.values())\n' +
          "    if (node.exists && node.infrastructureProblem !== '') return;\n" +
          '  clearAwaitingBetterNode(egressIP);\n' +
          '  const open',
      ),
    ],
  },
  {
    name: 'an address stays on a node that its selector no longer matches',
    from: 'rule E8',
    seed: 44,
    patches: [
      patch(
        'services/assigner/placement/eligibility.ts',
        "if (egressIP.group?.selector.matches(node.labels) !== true) return 'does not match';",
        '',
      ),
    ],
  },
  {
    name: 'a node that is not Ready keeps its addresses',
    from: 'rule E8',
    seed: 53,
    patches: [patch('core/node-conditions.ts', '({ ready }) => !ready', '() => false')],
  },
  {
    name: 'addresses of one EgressIP swap nodes for ever during a drain',
    from: 'found by seed 9 of this simulator',
    seed: 9,
    patches: [
      patch(
        'services/assigner/placement/place.ts',
        'if (!nodes.some((node) => node !== undefined && kept.has(node.name))) return nodes;',
        'if (kept.size >= 0) return nodes;',
      ),
    ],
  },
  {
    name: 'an address is added to a status before the other status has released it',
    from: 'rule E11',
    seed: 19,
    patches: [
      patch(
        'services/publisher/targets/egressip/step.ts',
        '  const holders = state.holders.get(address);',
        '  const holders = undefined as Set<EgressIPTarget> | undefined;',
      ),
      patch(
        'services/publisher/targets/egressip/requests.ts',
        'const former = [...(state.formerHolders.get(egressIP) ?? [])];',
        'const former: EgressIPTarget[] = state.keepsConditions && egressIP === "" ? [] : [];',
      ),
    ],
  },
  {
    name: 'a status names a node before the cloud has confirmed it',
    from: 'rule C3',
    world: 'cloud',
    seed: 17,
    patches: [
      patch(
        'services/publisher/targets/cloudprivateipconfig/target.ts',
        "if (observed.owner !== name || observed.assigned !== 'True') return false;",
        'if (observed.owner !== name) return false;',
      ),
      patch(
        'services/publisher/targets/cloudprivateipconfig/target.ts',
        'return observed.node === node && observed.statusNode === node;',
        'return observed.node === node;',
      ),
      patch(
        'services/publisher/targets/cloudprivateipconfig/target.ts',
        "    property(status, 'node') === node &&\n" +
          "    property(assigned, 'status') === 'True'",
        '    assigned !== null',
      ),
    ],
  },
  {
    name: 'a CloudPrivateIPConfig is moved while a status still has its address',
    from: 'rule C5',
    world: 'cloud',
    seed: 14,
    patches: [
      patch(
        'services/publisher/targets/cloudprivateipconfig/step.ts',
        '  if (state.holders.has(target.address)) return undefined;\n',
        '',
      ),
      patch(
        'services/publisher/targets/cloudprivateipconfig/step.ts',
        "names.delete('');",
        'names.clear();',
      ),
    ],
  },
  {
    name: 'a CloudPrivateIPConfig outlives its EgressIP',
    from: 'rule C1',
    world: 'cloud',
    seed: 2,
    patches: [
      patch(
        'services/publisher/targets/cloudprivateipconfig/step.ts',
        'isOrphan(state, target, observed) ?',
        "isOrphan(state, target, observed) && observed.node === '' ?",
      ),
    ],
  },
  {
    name: 'a status that another client changed is not restored',
    from: 'field reports: stale status',
    seed: 25,
    needs: 'status meddled with',
    patches: [
      patch(
        'services/publisher/targets/egressip/apply.ts',
        '  setItems(state, egressIP, observed.items);',
        '  const own = egressIP.items.length > 0 ? egressIP.items : observed.items;\n' +
          '  setItems(state, egressIP, own);',
      ),
    ],
  },
  {
    name: 'a failed write is not retried',
    from: 'rule E19',
    seed: 28,
    patches: [
      patch(
        'services/publisher/reconcile/engine.ts',
        '  state.enqueue(target);',
        '  if (isDone) state.enqueue(target);',
      ),
    ],
  },
  {
    name: 'a rejected write is never retried',
    from: 'tried on call, 2',
    needs: 'writes denied by a policy',
    seed: 7,
    patches: [
      patch(
        'services/publisher/reconcile/engine.ts',
        '  state.enqueue(target);',
        "  if (done.result !== 'refused') state.enqueue(target);",
      ),
    ],
  },
  {
    name: 'a write that waits for its retry occupies a slot',
    from: 'tried on call: 300 objects with a broken webhook',
    seed: 3,
    patches: [
      patch(
        'services/publisher/adapter.ts',
        "    const isDone = result.result === 'done';\n",
        "    const isDone = result.result === 'done';\n" +
          '    if (!isDone) await clock.sleep(waitMs(answer, action.failed, jitter()), signal);\n',
      ),
    ],
  },
  {
    name: 'a Kubernetes Event about an object that was not observed yet is lost',
    from: 'found by seed 175 of this simulator',
    seed: 954,
    patches: [
      patch(
        'services/publisher/events/recorder.ts',
        'if (at < 0) return undefined;',
        'if (at < 0) return void pendingEvents.splice(0);',
      ),
    ],
  },
  {
    name: 'an object that was deleted between two lists is not reported as deleted',
    from: 'kubernetes #76624',
    seed: 72,
    patches: [
      patch(
        'services/watcher/objects/cache.ts',
        'for (const name of lost) this.#remove(name);',
        'lost.length = 0;',
      ),
    ],
  },
  {
    name: 'only the first page of a list is read',
    from: 'kubernetes #23731',
    seed: 1,
    patches: [
      patch(
        'adapters/kubernetes/reflector.ts',
        "if (next === '') return",
        "if (next !== 'never') return",
      ),
    ],
  },
  {
    name: 'a failed list ends the reflector',
    from: 'client-node 2.0.1',
    seed: 17,
    patches: [
      patch(
        'adapters/kubernetes/reflector.ts',
        '  what.onTrouble(`${collection} cannot be listed: ${listing.answer.message}`);\n',
        '  await new Promise(() => undefined);\n',
      ),
    ],
  },
  {
    name: 'a watch with an expired resourceVersion continues without a new list',
    from: 'etcd #20221',
    seed: 3,
    patches: [
      patch(
        'adapters/kubernetes/reflector.ts',
        '  position.version = undefined;\n' + "  return ending.kind === 'Error'",
        '  position.version = String(Number(position.version) + 3);\n' +
          "  return ending.kind === 'Error'",
      ),
    ],
  },
  {
    name: 'a service decides before it has read the whole log',
    from: 'KEP-5647',
    seed: 7,
    patches: [patch('runtime/service-run.ts', 'if (this.#behind.size > 0) continue;', '')],
  },
  {
    name: 'a process that was frozen continues to write',
    from: 'kubernetes #23731',
    needs: 'rival process',
    seed: 254,
    patches: [
      patch(
        'runtime/lease.ts',
        'return this.leads && ago < LIFE_MS - MARGIN_MS;',
        'return ago >= 0;',
      ),
    ],
  },
  {
    name: 'an older copy of the log is trusted',
    from: 'found by make chaos, docs/adr/0031',
    needs: 'log tail lost',
    seed: 8,
    patches: [
      patch(
        'services/publisher/adapters/checkpoint.ts',
        "    if (because === '') return this.#rollbacks;\n",
        '    if (because.length >= 0) return this.#rollbacks;\n',
      ),
    ],
  },
];
