/** Controls the emulated AWS: regions, credentials, faults, recorded calls and violations. */
import { accountOf, newId, regionOf } from './cloud.ts';
import { violationsOf } from './invariants.ts';
import type { EmulatedCloud, Fault, Key, LoggedCall, Role } from './model.ts';
import { RegionControl } from './region.ts';

export const ACCOUNT = '123456789012';

/** The claims of a web identity token. */
export interface TokenClaims {
  readonly issuer?: string;
  readonly subject?: string;
  readonly audience?: string | readonly string[];
  readonly expiresMs?: number;
  readonly forged?: boolean;
}

export interface RoleSetup extends Partial<Role> {
  readonly account?: string;
  /** Audiences of the identity provider, which the account must list. */
  readonly provider?: readonly string[];
}

const ISSUER = 'https://oidc.example.org/cluster';
const SUBJECT = 'system:serviceaccount:sluice:sluice-aws-sync';
const AUDIENCE = 'openshift';

const hourMs = 3_600_000;

export class AwsEmulator {
  readonly state: EmulatedCloud;
  readonly nowMs: () => number;

  readonly #regions = new Map<string, RegionControl>();

  constructor(state: EmulatedCloud, nowMs: () => number) {
    this.state = state;
    this.nowMs = nowMs;
  }

  region(name: string, account = ACCOUNT): RegionControl {
    const place = `${account}/${name}`;
    const known = this.#regions.get(place);
    if (known !== undefined) return known;
    const region = new RegionControl(this.state, regionOf(this.state, account, name), this.nowMs);
    this.#regions.set(place, region);
    return region;
  }

  /** Adds a fault; earlier ones apply first. */
  fault(fault: Fault): void {
    this.state.faults.push({ ...fault });
  }

  clearFaults(): void {
    this.state.faults.length = 0;
  }

  calls(action?: string): readonly LoggedCall[] {
    const { log } = this.state;
    return action === undefined ? log : log.filter((entry) => entry.action === action);
  }

  /** The calls that changed something. */
  mutations(): readonly LoggedCall[] {
    return this.state.log.filter(({ applied }) => applied);
  }

  /** Number of calls by action and result: `{ 'CreateTags ok': 2 }`. */
  counts(): Readonly<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (const { action, code } of this.state.log) {
      const name = `${action} ${code === '' ? 'ok' : code}`;
      counts[name] = (counts[name] ?? 0) + 1;
    }
    return counts;
  }

  clearLog(): void {
    this.state.log.length = 0;
  }

  /** From now on the client may only read, and make at most `perHour` calls in an hour (I5). */
  rest(perHour: number): void {
    this.state.records.rest = { sinceMs: this.nowMs(), perHour, calls: [] };
  }

  violations(): readonly string[] {
    return violationsOf(this.state);
  }

  /** Throws when an invariant was violated. */
  check(): void {
    const all = this.violations();
    if (all.length > 0) throw new Error(`${all.length} violations:\n${all.join('\n')}`);
  }

  /** A key of a user of the account; `expiresMs` is a point in time. */
  key(account = ACCOUNT, given: Partial<Key> = {}): Key {
    accountOf(this.state, account);
    const id = given.id ?? newId(this.state, 'AKIA').replace('-', '').toUpperCase();
    const key: Key = {
      id,
      secret: newId(this.state, 'secret'),
      sessionToken: '',
      account,
      arn: `arn:aws:iam::${account}:user/tester`,
      userId: 'AIDATESTER',
      expiresMs: Infinity,
      ...given,
    };
    this.state.keys.set(id, key);
    return key;
  }

  /** Lets all temporary keys of the account expire. */
  expireKeys(account = ACCOUNT): void {
    for (const key of this.state.keys.values()) {
      if (key.account === account && key.sessionToken !== '')
        this.state.keys.set(key.id, { ...key, expiresMs: this.nowMs() });
    }
  }

  /** Creates or replaces a role that trusts the cluster's identity provider; returns its ARN. */
  role(setup: RoleSetup = {}): string {
    const { account = ACCOUNT, provider = [AUDIENCE], ...given } = setup;
    const base = { name: 'sluice', issuer: ISSUER, subjects: [SUBJECT], audiences: [AUDIENCE] };
    const role: Role = { ...base, ...given };
    const { roles, providers } = accountOf(this.state, account);
    roles.set(role.name, role);
    providers.set(role.issuer, provider);
    return `arn:aws:iam::${account}:role/${role.name}`;
  }

  /** A web identity token, for a file or AssumeRoleWithWebIdentity. */
  token(claims: TokenClaims = {}): string {
    const { issuer = ISSUER, subject = SUBJECT, audience = AUDIENCE } = claims;
    const expiresMs = claims.expiresMs ?? this.nowMs() + hourMs;
    const part = (value: unknown): string =>
      Buffer.from(JSON.stringify(value)).toString('base64url');
    const payload = { iss: issuer, sub: subject, aud: audience, exp: expiresMs / 1000 };
    const signature = claims.forged === true ? 'forged' : 'signed';
    return `${part({ alg: 'none' })}.${part(payload)}.${signature}`;
  }

  /** Makes IAM refuse an action, such as `ec2:AuthorizeSecurityGroupIngress`. */
  deny(action: string, account = ACCOUNT): void {
    accountOf(this.state, account).denied.add(qualified(action));
  }

  allow(action: string, account = ACCOUNT): void {
    accountOf(this.state, account).denied.delete(qualified(action));
  }
}

const qualified = (action: string): string => (action.includes(':') ? action : `ec2:${action}`);
