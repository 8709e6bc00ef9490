/** Carries out the actions of a rehearsal and remembers their effects. */
import { YamlError } from '../../adapters/yaml.ts';
import { isCloud } from '../../core/cloud-private-ip.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { isObject, type JsonObject, property, textOf } from '../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, INFRASTRUCTURES, NODES } from '../../core/kinds.ts';
import { assignedItems } from '../../core/kube-object.ts';
import { type CloudBehavior, SimulatedCloud } from '../../simulation/cloud.ts';
import { egressServices } from '../../simulation/services.ts';
import { Simulation } from '../../simulation/simulation.ts';
import { pathOf } from './names.ts';
import type { Reference, Script, ScriptAction } from './script.ts';
import { type Since, sinceOf } from './since.ts';

export interface Item {
  readonly egressIP: string;
  readonly node: string;
}

export class Stage {
  readonly simulation: Simulation;
  /** Undefined: the cluster runs on no cloud. */
  readonly cloud: SimulatedCloud | undefined;
  #events: StoredEvent[] = [];
  #requestsBefore = 0;
  /** Of the namespaces and ranges in a dump: the simulated cluster gives them others. */
  readonly #uids = new Map<unknown, unknown>();

  constructor(script: Script, stored: (stored: StoredEvent) => void) {
    const { settings, statusSubresource, startMs, platform } = script;
    this.cloud = isCloud(platform) ? new SimulatedCloud(behaviorOf(platform)) : undefined;
    this.simulation = new Simulation({
      services: egressServices(settings),
      statusSubresource,
      claims: settings.claims,
      cloud: this.cloud,
      ...(startMs === undefined ? {} : { startMs }),
    });
    if (platform !== '') {
      const { cluster } = this.simulation;
      cluster.setServed(INFRASTRUCTURES, true);
      cluster.set(INFRASTRUCTURES, 'cluster', { status: { platformStatus: { type: platform } } });
    }
    this.simulation.log.onStored = (one) => {
      this.#events.push(one);
      stored(one);
    };
  }

  /** Its effects happen when the simulation settles. */
  async perform(action: Exclude<ScriptAction, { do: 'expect' }>): Promise<void> {
    const { cluster, prober } = this.simulation;
    switch (action.do) {
      case 'apply':
        return this.#applyDumped(action.on, action.object);
      case 'patch':
        return this.#patch(action);
      case 'delete': {
        const path = pathOf(action.on);
        const answer = cluster.action({ method: 'DELETE', path, contentType: '', body: undefined });
        if (answer.status !== 200) throw new YamlError(answer.message, action.position);
        return;
      }
      case 'cloud':
        if (this.cloud === undefined)
          throw new YamlError(
            'the cluster is not on a cloud: set settings.platform',
            action.position,
          );
        return action.change.change(this.cloud);
      case 'answer':
        return prober.setReachable(action.node, action.reachable);
      case 'advance':
        return await this.simulation.advance(action.ms);
      case 'stop':
        return await this.simulation.stop(action.services);
      case 'start':
        return this.simulation.start(action.services);
      case 'restart':
        return await this.simulation.restart(action.services);
      case 'lose':
        return this.simulation.log.lose(action.services);
    }
  }

  /** Holds, records and the EgressIPs of claims name their namespace or range by its uid. */
  #applyDumped(on: Reference, object: JsonObject): void {
    const uid = property(object, 'metadata', 'uid');
    if (uid && (on.kind === 'namespace' || on.kind === 'egressiprange')) {
      // A record that names another uid would count as restored.
      this.#apply(on, {
        ...object,
        metadata: { ...objectOf(object['metadata']), annotations: {} },
      });
      this.#uids.set(uid, this.simulation.cluster.get(on.collection, on.name)?.metadata.uid);
    }
    const isOwned = this.#uids.size > 0 && on.kind.startsWith('egressip');
    const renamed = (_: string, value: unknown): unknown =>
      typeof value === 'string'
        ? value.replace(/\S+/g, (word) => textOf(this.#uids.get(word) ?? word))
        : value;
    this.#apply(on, isOwned ? JSON.parse(JSON.stringify(object, renamed)) : object);
  }

  /** Like `kubectl apply`: spec and labels are replaced, status and annotations stay. */
  #apply({ collection, name }: Reference, object: JsonObject): void {
    const known = this.simulation.cluster.get(collection, name);
    const usual = collection === NODES ? { status: ready } : {};
    const holder = textOf(property(object, 'status', 'node'));
    if (collection === CLOUD_PRIVATE_IP_CONFIGS && holder !== '')
      this.cloud?.addresses.set(name, holder);
    if (known === undefined)
      return this.simulation.cluster.set(collection, name, { ...usual, ...object });
    const given = property(object, 'metadata');
    const annotations = {
      ...objectOf(property(known.metadata, 'annotations')),
      ...objectOf(property(given, 'annotations')),
    };
    const metadata = { ...known.metadata, ...objectOf(given), annotations };
    this.simulation.cluster.set(collection, name, { ...known, ...object, metadata });
  }

  /** The status of some kinds has to be patched on a path of its own. */
  #patch({ on, body, position }: Extract<ScriptAction, { do: 'patch' }>): void {
    const { cluster } = this.simulation;
    const split =
      on.collection === NODES || /^egressip./.test(on.kind) || cluster.statusSubresource;
    const paths = split && property(body, 'status') !== undefined ? ['', '/status'] : [''];
    for (const subresource of paths) {
      const path = `${pathOf(on)}${subresource}`;
      const contentType = 'application/merge-patch+json';
      const answer = cluster.action({ method: 'PATCH', path, contentType, body });
      if (answer.status !== 200) throw new YamlError(answer.message, position);
    }
  }

  items(name: string): readonly Item[] {
    return assignedItems(this.simulation.cluster.get(EGRESSIPS, name)) as readonly Item[];
  }

  annotation(name: string, key: string): string {
    const metadata = this.simulation.cluster.get(EGRESSIPS, name)?.metadata;
    return textOf(property(metadata, 'annotations', key));
  }

  /** What happened since the last call. */
  takeSince(): Since {
    const requests = this.simulation.cluster.requests.slice(this.#requestsBefore);
    const since = sinceOf(this.#events, requests, this.simulation.prober.probed);
    this.#events = [];
    this.#requestsBefore += requests.length;
    this.simulation.prober.resetProbed();
    return since;
  }
}

/** Only OpenStack moves an address in one step (rule C2). */
const behaviorOf = (platform: string): Partial<CloudBehavior> => ({
  canMove: platform === 'OpenStack',
});

const ready = { conditions: [{ type: 'Ready', status: 'True' }] };

const objectOf = (value: unknown): JsonObject => (isObject(value) ? value : {});
