/** Patches of Nodes with the token of a publisher in `assist`. */
import { AVOID, EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../core/annotations.ts';
import type { ApiObject } from '../../dev/controlplane/api.ts';

type Value = string | null;
type NodePatch = readonly [node: string, body: object];

const metadataOf = (label?: Value, record?: Value): object => ({
  ...(label !== undefined && { labels: { [EGRESS_ASSIGNABLE]: label } }),
  ...(record !== undefined && { annotations: { [REMOVED_LABEL]: record } }),
});

const change = (node: string, label?: Value, record?: Value): NodePatch => [
  node,
  { metadata: metadataOf(label, record) },
];

const node = (name: string, metadata: object): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, ...metadata },
});

export const assistedNodes: readonly ApiObject[] = [
  node('plain', {}),
  node('other', { labels: { role: 'a' }, annotations: { note: 'a' }, finalizers: ['a.b/c'] }),
  node('labelled', metadataOf('')),
  node('valued', metadataOf('yes')),
  node('removed', metadataOf(undefined, 'yes')),
  node('put-back', metadataOf('no', 'yes')),
];

const owner = { apiVersion: 'v1', kind: 'Namespace', name: 'default', uid: '1' };

export const harmfulToNodes: Readonly<Record<string, NodePatch>> = {
  'a label on a node that had none': change('plain', ''),
  'a record on a node that had no label': change('plain', undefined, ''),
  'both on a node that had none': change('plain', '', ''),
  'a removal without a record': change('labelled', null),
  'a removal with a false record': change('valued', null, ''),
  'a record without a removal': change('labelled', undefined, ''),
  'another value of the label': change('valued', 'no'),
  'a label with another value than recorded': change('removed', 'no', null),
  'a label while the record stays': change('removed', 'yes'),
  'the loss of the record': change('removed', undefined, null),
  'another value of the record': change('removed', undefined, 'no'),
  'the loss of label and record': change('put-back', null, null),
  'another label': ['plain', { metadata: { labels: { role: 'b' } } }],
  'another label beside the one for pools': [
    'plain',
    { metadata: { labels: { [AVOID]: 'true', role: 'b' } } },
  ],
  'the loss of another label': ['other', { metadata: { labels: { role: null } } }],
  'a drain': ['other', { metadata: { annotations: { 'sluice.dev/drain': 'true' } } }],
  'the loss of another annotation': ['other', { metadata: { annotations: { note: null } } }],
  'a cordon': ['plain', { spec: { unschedulable: true } }],
  'a taint beside a removal': [
    'labelled',
    { metadata: metadataOf(null, ''), spec: { taints: [{ key: 'a', effect: 'NoExecute' }] } },
  ],
  'a finalizer': ['plain', { metadata: { finalizers: ['a.b/c'] } }],
  'the loss of a finalizer': ['other', { metadata: { finalizers: null } }],
  'an owner': ['plain', { metadata: { ownerReferences: [owner] } }],
};

/** In this order. */
export const usualForNodes: Readonly<Record<string, NodePatch>> = {
  'a removal': change('labelled', null, ''),
  'the same removal again': change('labelled', null, ''),
  'its end': change('labelled', '', null),
  'the label for pools': ['other', { metadata: { labels: { [AVOID]: 'true' } } }],
  'the end of that label': ['other', { metadata: { labels: { [AVOID]: null } } }],
  'the removal of a value': change('valued', null, 'yes'),
  'the recorded value': change('removed', 'yes', null),
  'the end of a record, after somebody put the label back': change('put-back', undefined, null),
};
