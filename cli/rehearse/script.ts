/** A rehearsal as a data structure: its actions and expectations, step by step. */
import type { Position } from '../../adapters/yaml.ts';
import type { ServiceName } from '../../core/events/event.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Collection } from '../../core/ports.ts';
import type { Answers } from '../../simulation/prober.ts';
import type { Settings } from '../../simulation/services.ts';
import type { ExpectedConfig } from './cloud-config.ts';
import type { CloudChange } from './cloud.ts';

export interface Reference {
  readonly kind:
    | 'node'
    | 'egressip'
    | 'cloudprivateipconfig'
    | 'infrastructure'
    | 'namespace'
    | 'egressiprange'
    | 'egressipclaim';
  readonly collection: Collection;
  /** Of a claim: `NAMESPACE/NAME`. */
  readonly name: string;
}

/** `summary` describes the action in the output. */
export type ScriptAction =
  | { readonly do: 'apply'; readonly on: Reference; readonly object: JsonObject }
  | {
      readonly do: 'patch';
      readonly on: Reference;
      readonly body: JsonObject;
      readonly summary: string;
      /** The position in the file, in case the API server refuses it. */
      readonly position: Position;
    }
  | { readonly do: 'delete'; readonly on: Reference; readonly position: Position }
  | { readonly do: 'answer'; readonly node: string; readonly reachable: Answers }
  | { readonly do: 'cloud'; readonly change: CloudChange; readonly position: Position }
  | { readonly do: 'advance'; readonly ms: number; readonly summary: string }
  | {
      readonly do: 'stop' | 'start' | 'restart' | 'lose';
      readonly services: readonly ServiceName[];
    }
  | { readonly do: 'expect'; readonly checks: readonly Check[] };

/** One expectation, with its position in the file. */
export type Check = { readonly position: Position } & (
  | {
      /** Exactly these addresses, each on one of its nodes; no nodes = on any node. */
      readonly of: 'status';
      readonly name: string;
      readonly items: readonly ExpectedAddress[];
    }
  | {
      readonly of: 'event';
      readonly on: Reference;
      /** Undefined: no event at all. */
      readonly reason: string | undefined;
      readonly note: string;
    }
  | { readonly of: 'writes'; readonly count: number }
  | { readonly of: 'probed'; readonly nodes: readonly string[] }
  | { readonly of: 'mark'; readonly name: string; readonly mark: string }
  | { readonly of: 'cloudPrivateIPConfig'; readonly config: ExpectedConfig }
  | { readonly of: 'fields'; readonly on: Reference; readonly fields: JsonObject }
  | { readonly of: 'tail'; readonly text: string }
);

export interface ExpectedAddress {
  readonly address: string;
  /** 'none' = must not be in the status. */
  readonly nodes: readonly string[] | 'any' | 'none';
}

export interface Step {
  readonly title: string;
  readonly actions: readonly ScriptAction[];
}

export interface Script {
  readonly settings: Settings;
  readonly statusSubresource: boolean;
  readonly startMs: number | undefined;
  /** The platform in Infrastructure/cluster; '' = the cluster does not have this kind. */
  readonly platform: string;
  /** The objects that exist when Sluice starts. */
  readonly found: readonly ScriptAction[];
  readonly steps: readonly Step[];
  /** About the files, a sentence each. */
  readonly notes: readonly string[];
}
