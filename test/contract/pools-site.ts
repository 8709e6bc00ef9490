/** A platform without MutatingAdmissionPolicy, and what the contract of pools asks of it. */
import assert from 'node:assert/strict';
import { EGRESS_ASSIGNABLE, EGRESS_NODE_SELECTOR, type Labels } from '../../core/annotations.ts';
import { type EgressIP, egressIPs, markKey } from '../../dev/cluster/objects.ts';
import type { Audited } from '../../dev/controlplane/audit.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { BUILT_IN_USER } from '../../dev/emulators/built-in/requests.ts';
import { assignable, placedIn, Site } from '../servers/cluster/beside-site.ts';
import { patientProbes } from '../servers/cluster/beside-steps.ts';

/** The built-in controller can choose one node of a pool, and one that is in none. */
export const nodes: Readonly<Record<string, Labels>> = {
  w1: { 'egress-pool': 'shop', ...assignable },
  w2: { 'egress-pool': 'shop', 'kubernetes.io/hostname': 'w2' },
  w3: { 'egress-pool': 'bank', 'network-zone': 'dmz' },
  w4: { 'egress-pool': 'bank', 'network-zone': 'dmz', maintenance: 'done' },
  outside: assignable,
};

export function openPoolsSite(): Promise<Site> {
  const values = { ...patientProbes, 'claims.enabled': true };
  return Site.open({ way: 'pools', hasWebhook: true, nodes, builtInProbes: false, values });
}

export const markOf = (site: Site, name: string): string | undefined =>
  site.egressIPs.objects.get(name)?.metadata.annotations?.[markKey];

const selectorIn = (egressIP: EgressIP | undefined): string | undefined =>
  egressIP?.metadata.annotations?.[EGRESS_NODE_SELECTOR];

/** No stored version so far has lost its selector, got a node outside it, or shared a mark. */
export function assertRuleHeld(site: Site): void {
  const stored = new Map<string, EgressIP>();
  for (const { type, object } of site.egressIPs.history) {
    const { name } = object.metadata;
    const before = stored.get(name);
    if (type === 'DELETED') stored.delete(name);
    else stored.set(name, object);
    assert.ok(selectorIn(object) || !selectorIn(before), `${name} has lost its selector`);
    const [key = '', value = ''] = (selectorIn(object) ?? EGRESS_ASSIGNABLE).split('=');
    const former = (before?.status?.items ?? []).map(({ node }) => node);
    for (const { node } of placedIn(object).filter((item) => !former.includes(item.node)))
      assert.equal(nodes[node]?.[key], value, `${name} is on ${node}, outside its pool`);
    const marks = [...stored.values()].flatMap((one) => one.metadata.annotations?.[markKey] ?? []);
    assert.equal(new Set(marks).size, marks.length, `the mark of ${name} is taken`);
  }
}

/** Waits until each EgressIP has a mark and all its nodes, and no placeholder. */
export function untilServed(site: Site): Promise<void> {
  const isServed = (one: EgressIP): boolean =>
    markOf(site, one.metadata.name) !== undefined &&
    placedIn(one).length === one.spec.egressIPs.length &&
    placedIn(one).length === one.status?.items?.length;
  return site.until('all have marks and nodes', () =>
    site.egressIPs.objects.values().every(isServed),
  );
}

/** Returns the manager's patches of an EgressIP that have failed at the webhook. */
export const failedPatches = (site: Site, name: string): readonly Audited[] =>
  site.writes.filter(
    ({ user, path, status }) =>
      user === BUILT_IN_USER && path.split('?')[0] === `${egressIPs}/${name}` && status === 500,
  );

/** The manager starts with an unmarked EgressIP and a dead webhook, and keeps trying. */
export async function blockStart(site: Site, name: string, address: string): Promise<void> {
  await site.manager.stop();
  await site.request(name, [address], 'network-zone=dmz');
  await site.chart.webhook?.kill();
  await site.manager.launch();
  const waiting = { everyMs: 250, detail: () => site.snapshot() };
  await eventually('the mark keeps failing', waiting, () => failedPatches(site, name).length >= 4);
  assert.equal(markOf(site, name), undefined);
}
