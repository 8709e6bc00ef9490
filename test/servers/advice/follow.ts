/** Follows advice about values word for word, in the manifests of a config and another object. */
import assert from 'node:assert/strict';
import type { Manifest } from './site.ts';

export interface Manifests {
  readonly config: Manifest;
  readonly uplink: Manifest;
}

/** A value as YAML would read it. */
function valueOf(text: string): unknown {
  return /^(\d+|true|false)$/.test(text) ? JSON.parse(text) : text;
}

const find = (neighbors: Manifest[], peer: string): Manifest =>
  neighbors.find(({ address }) => address === peer) ?? assert.fail(`no neighbor ${peer}`);

const own = ({ config }: Manifests, peer: string) =>
  find(config.spec.bgp.peerGroups[0].neighbors, peer);

const theirs = ({ uplink }: Manifests, peer: string) =>
  find(uplink.spec.bgp.routers[0].neighbors, peer);

type Step = readonly [words: RegExp, act: (all: Manifests, ...values: string[]) => unknown];

const steps: readonly Step[] = [
  [
    /set the annotation (\S+) to (.+)$/,
    ({ config }, key, value) => (config.metadata.annotations[key] = value === '""' ? '' : value),
  ],
  [/remove the annotation (\S+),/, ({ config }, key) => delete config.metadata.annotations[key]],
  [
    /set spec\.bgp\.(\w+) to ([\w-]+)/,
    ({ config }, field, value) => (config.spec.bgp[field] = valueOf(value)),
  ],
  [
    /set (?:the )?(remoteASN|ebgpMultiHop) of (\S+) to (\w+)/,
    (all, field, peer, value) => (own(all, peer)[field] = valueOf(value)),
  ],
  [
    /add that neighbor to the config/,
    ({ config, uplink }) => {
      const all = uplink.spec.bgp.routers[0].neighbors;
      const neighbors = all.map(({ address, asn }: Manifest) => ({ address, remoteASN: asn }));
      config.spec.bgp.peerGroups[0].neighbors = neighbors;
    },
  ],
  [
    /set (\w+) to (\S+) (?:and keepaliveTime to \S+ )?for the neighbor (\S+) in uplink/,
    (all, field, value, peer) => (theirs(all, peer)[field] = valueOf(value)),
  ],
  [
    /set passwordSecret\.name to (\S+) for the neighbor (\S+) in uplink/,
    (all, name, peer) => (theirs(all, peer).passwordSecret = { name }),
  ],
  [
    /and keepaliveTime to (\S+) for the neighbor (\S+) in uplink/,
    (all, value, peer) => (theirs(all, peer).keepaliveTime = value),
  ],
  [
    /remove (\w+) from the neighbor (\S+) in uplink/,
    (all, field, peer) => delete theirs(all, peer)[field],
  ],
  [
    /set asn to (\d+) for the router in the VRF default in uplink/,
    ({ uplink }, value) => (uplink.spec.bgp.routers[0].asn = Number(value)),
  ],
  [
    /set (\w+) to (\S+) for the BFD profile (\S+) in uplink/,
    ({ uplink }, field, value, name) =>
      (uplink.spec.bgp.bfdProfiles.find((one: Manifest) => one.name === name)[field] =
        valueOf(value)),
  ],
  [
    /copy the profile (\S+),/,
    ({ config, uplink }, name) => {
      const others = (uplink.spec.bgp.bfdProfiles ?? []).filter(
        (one: Manifest) => one.name !== name,
      );
      const profile = JSON.parse(config.metadata.annotations['sluice.dev/bfd-profile']);
      uplink.spec.bgp.bfdProfiles = [...others, profile];
    },
  ],
  [
    /use passwordSecret in uplink, and name it in the annotation (\S+)/,
    ({ config, uplink }, key) => {
      config.metadata.annotations[key] = 'bgp';
      for (const neighbor of uplink.spec.bgp.routers[0].neighbors)
        Object.assign(neighbor, { password: undefined, passwordSecret: { name: 'bgp' } });
    },
  ],
  [
    /switch that off for one neighbor after the other/,
    ({ uplink }) => {
      const { neighbors } = uplink.spec.bgp.routers[0];
      delete neighbors.find((one: Manifest) => one.enableGracefulRestart).enableGracefulRestart;
    },
  ],
  [
    /annotation (\S+), which Sluice does not know.* plan its change to (\S+)$/,
    ({ config: { metadata } }, wrong, right) => {
      metadata.annotations[right] = metadata.annotations[wrong];
      delete metadata.annotations[wrong];
    },
  ],
];

export function follow(advice: string, manifests: Manifests): void {
  const matches = steps.flatMap(([words, act]) => {
    const match = words.exec(advice);
    return match ? [() => act(manifests, ...match.slice(1))] : [];
  });
  assert.ok(matches.length > 0, `this cannot be followed: ${advice}`);
  for (const act of matches) act();
}
