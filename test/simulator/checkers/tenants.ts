/** An address changes its tenant only after its hold, or because an administrator said so. */
import { listOf, property } from '../../../core/json.ts';
import { CLAIMS, EGRESSIPS, RANGES } from '../../../core/kinds.ts';
import { parseTimeMs } from '../../../core/kube-object.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Checker } from '../checker.ts';
import { windowMs } from '../plan.ts';
import type { Simulation } from '../simulation.ts';
import { addressesOf, HOLD_MS, isInRangeOf, namespaceOf, rangeOf, TAKEN } from '../tenants.ts';

const NAME = 'anytime-tenant-keeps-address';
const listed = (egressIP: unknown): string[] =>
  listOf(property(egressIP, 'spec', 'egressIPs')).map(String);
const isTaken = (state: Simulation, address: string): boolean =>
  state.shape.cloud && address === TAKEN;

const createdMs = (claim: KubeObject): number =>
  parseTimeMs(property(claim, 'metadata', 'creationTimestamp'));

/** A claim has only addresses of its range, and none if it was made without the right to that. */
function judgeRight(state: Simulation, claim: KubeObject, address: string): void {
  const { name } = claim.metadata;
  if (!isInRangeOf(claim, address)) state.fail(NAME, `${name} has ${address} of another range`);
  const revokedMs = state.tenants?.revokedMs.get(namespaceOf(claim)) ?? Infinity;
  if (rangeOf(claim) === 'two' && createdMs(claim) > revokedMs + windowMs(state.plan))
    state.fail(NAME, `${name} has ${address} without the right`);
}

/** The hold of all unused addresses keeps new tenants out, but never a claim of the backup. */
function judgeReturn(state: Simulation, claim: KubeObject): void {
  const had = state.tenants?.restored.get(claim.metadata.uid) ?? [];
  if (had.length === 0 || state.tenants?.words.some(({ address }) => had.includes(address))) return;
  if (JSON.stringify(claim).includes('holds all its unused addresses'))
    state.fail(NAME, `${claim.metadata.name} was restored, but counts as a new tenant`);
}

/** It takes no owner from a label or a record of Sluice. */
export const tenantsKeepAddresses = (): Checker => {
  const owners = new Map<string, { claim: string; person: number | undefined; untilMs: number }>();
  /** By claim and address, when the address left the claim's EgressIP. The status may be later. */
  const unusedSinceMs = new Map<string, number>();
  const wordsSince = (state: Simulation, sinceMs: number) =>
    state.tenants?.words.filter(({ untilMs }) => untilMs + windowMs(state.plan) >= sinceMs) ?? [];

  function judge(state: Simulation, address: string, claim: string, person?: number): void {
    const last = owners.get(address);
    if (last === undefined || isTaken(state, address)) return;
    if (last.claim === claim && last.person === (person ?? last.person)) return;
    const saved = state.tenants?.returned.filter((old) => old.address === address) ?? [];
    if (saved.some((old) => old.claim === claim && old.person === (person ?? old.person))) return;
    const said = wordsSince(state, last.untilMs).filter((one) => one.address === address);
    if (state.scheduler.nowMs >= last.untilMs + HOLD_MS)
      state.sometimes('an address passed on after its hold');
    else if (said.some((one) => ['', claim].includes(one.claim)))
      state.sometimes('an address passed on by a word');
    else state.fail(NAME, `${claim} of ${person} gets ${address} from ${JSON.stringify(last)}`);
  }

  return {
    name: NAME,
    onChange(state, { collection, type, object, before, by }) {
      const { name, uid } = object.metadata;
      const { nowMs } = state.scheduler;
      if (collection === EGRESSIPS && type !== 'DELETED') {
        const claim = name.split('.')[2] ?? '';
        for (const address of listed(before)) unusedSinceMs.set(`${claim} ${address}`, nowMs);
        for (const address of listed(object)) {
          unusedSinceMs.delete(`${claim} ${address}`);
          if (by !== 'user' && !listed(before).includes(address)) judge(state, address, claim);
        }
      }
      if (collection !== CLAIMS) return;
      const person = state.tenants?.people.get(namespaceOf(object));
      const [had, has] = [addressesOf(before), type === 'DELETED' ? [] : addressesOf(object)];
      for (const address of has) if (!had.includes(address)) judge(state, address, name, person);
      for (const address of has) judgeRight(state, object, address);
      for (const address of [...had, ...has]) {
        const key = `${name} ${address}`;
        const untilMs = has.includes(address) ? Infinity : (unusedSinceMs.get(key) ?? nowMs);
        owners.set(address, { claim: name, person, untilMs });
        if (!had.includes(address)) unusedSinceMs.delete(key);
      }
      judgeReturn(state, object);
      if (has.length === 0 && (type === 'DELETED' || had.length === 0)) return;
      const restored = had.length === 0 ? (state.tenants?.restored.get(uid) ?? []) : [];
      const isLate = nowMs - createdMs(object) > HOLD_MS - 120_000;
      const isSaid = state.tenants?.words.some(({ address }) => restored.includes(address));
      if (restored.length > 0 && isLate && !isSaid)
        state.fail(NAME, `${name} was restored, but had to wait for the end of a hold`);
      if (restored.length > 0) state.sometimes('a restored claim got its addresses');
      for (const lost of [...had, ...restored].filter((one) => !has.includes(one)))
        if (isTaken(state, lost)) state.sometimes('an address that the cloud refused was replaced');
        else if (!wordsSince(state, nowMs).some(({ claim }) => claim === name))
          state.fail(NAME, `${name} has lost ${lost}`);
    },
    eventually(state) {
      const { server, tenants } = state;
      const claims = server.list(CLAIMS);
      const wanted = claims.flatMap((one) =>
        addressesOf(one).map(
          (address) => `claim.${namespaceOf(one)}.${one.metadata.name} ${address}`,
        ),
      );
      const made = server
        .list(EGRESSIPS)
        .flatMap((one) => listed(one).map((address) => `${one.metadata.name} ${address}`));
      const waiting = claims.filter((one) => {
        const had = tenants?.restored.get(one.metadata.uid) ?? [];
        const isSaid = tenants?.words.some(({ address }) => had.includes(address));
        const hasRange = server.get(RANGES, String(property(one, 'spec', 'range'))) !== undefined;
        return had.length > 0 && addressesOf(one).length === 0 && hasRange && !isSaid;
      });
      return [
        ...(wanted.join() === made.join()
          ? []
          : [`claims have ${wanted.join()}, but EgressIPs ${made.join()}`]),
        ...waiting.map(({ metadata }) => `${metadata.name} was restored, but has no address`),
        ...server
          .list(RANGES)
          .flatMap((one) =>
            property(one, 'status', 'held') === 0 ? [] : `${one.metadata.name} still has holds`,
          ),
      ];
    },
  };
};
