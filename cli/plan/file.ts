/** Reads the files of `sluice plan`. */
import type { Input } from '../shared/files/input.ts';
import type { Manifest } from '../shared/files/objects.ts';
import { type Parsed, parseObjects } from '../shared/files/parse.ts';

export const planned = [
  'Node',
  'EgressIP',
  'CUDNBgpConfig',
  'CUDNBgpRouting',
  'BGPCloudConfiguration',
  'BGPRouting',
  'Namespace',
  'EgressIPRange',
  'EgressIPClaim',
] as const;

export type Planned = Manifest<(typeof planned)[number]>;

export type Files = Parsed<Planned['kind']>;

export const parseFiles = (inputs: readonly Input[]): Files => parseObjects(planned, inputs);
