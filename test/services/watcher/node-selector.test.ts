/** Which selector counts for an EgressIP: the field, the annotation, or the one that vanished. */
import assert from 'node:assert/strict';
import { EGRESS_ASSIGNABLE, EGRESS_NODE_SELECTOR } from '../../../core/annotations.ts';
import type { EgressIP, Fact } from '../../../core/events/fact.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { compile, defaultSelector } from '../../../core/selector.ts';
import { ObjectCache } from '../../../services/watcher/objects/cache.ts';
import { egressIPKind } from '../../../services/watcher/objects/kinds.ts';
import { egressIPOf } from '../../../services/watcher/objects/project.ts';

interface Shown {
  readonly field?: object;
  readonly annotation?: string;
  /** `managedFields` names the field. */
  readonly managed?: boolean;
  readonly uid?: string;
}

const dmz = { matchLabels: { pool: 'dmz' } };

function shown({ field, annotation, managed = false, uid = 'u1' }: Shown): KubeObject {
  const fieldsV1 = { 'f:spec': { 'f:egressNodeSelector': {} } };
  const metadata = {
    name: 'web',
    uid,
    resourceVersion: '1',
    annotations: annotation === undefined ? {} : { [EGRESS_NODE_SELECTOR]: annotation },
    managedFields: managed ? [{ manager: 'kubectl', fieldsV1 }] : [],
  };
  return { metadata, spec: { egressIPs: ['10.0.1.1'], egressNodeSelector: field } };
}

const textOf = (egressIP: EgressIP | undefined): string =>
  `${compile(egressIP?.nodeSelector).text} by ${egressIP?.selectorSource ?? 'spec'}`;

/** The last fact after the object was shown so, and how many facts there were. */
function reported(versions: readonly Shown[], restarts: boolean): string {
  let cache = new ObjectCache(egressIPKind);
  const facts: Fact[] = [];
  for (const version of versions) {
    if (restarts) cache = new ObjectCache(egressIPKind);
    cache.replace([shown(version)]);
    const change = cache.change('web', facts.at(-1));
    if (change !== undefined) facts.push(change.event);
  }
  return `${textOf(egressIPKind.fromFact(facts.at(-1)))}, ${facts.length}`;
}

describe('the node selector of an EgressIP', () => {
  it('is the annotation, unless the field has another value than its default', () => {
    const of = (one: Shown): string => textOf(egressIPOf(shown(one)));
    assert.equal(of({ annotation: 'pool=lan' }), 'pool=lan by annotation');
    assert.equal(of({ annotation: 'pool=lan', field: defaultSelector }), 'pool=lan by annotation');
    assert.equal(of({ annotation: 'pool=lan', field: dmz }), 'pool=dmz by spec');
    assert.equal(of({ annotation: 'pool=lan', field: {} }), 'every node by spec');
  });

  it('matches nothing if the annotation is invalid, empty or too large', () => {
    const many = Array.from({ length: 201 }, (_, n) => `!k${n}`).join();
    for (const [annotation, problem] of [
      ['pool in dmz', /egress-node-selector="pool in dmz" is not a label selector/],
      ['', /egress-node-selector="" is not a label selector/],
      ['pool=a/b', /not a valid label value/],
      [many, /too large/],
    ] as const) {
      const selector = compile(egressIPOf(shown({ annotation })).nodeSelector);
      assert.match(selector.problem ?? '', problem);
      assert.equal(selector.matches({ [EGRESS_ASSIGNABLE]: '', pool: 'dmz' }), false);
    }
  });

  const [pooled, hidden] = [{ field: dmz, managed: true }, { managed: true }];
  const defaulted = { field: defaultSelector, managed: true };
  const byDefault = `${EGRESS_ASSIGNABLE} by spec`;
  const cases: Readonly<Record<string, readonly [readonly Shown[], string]>> = {
    'stays when it vanishes': [[pooled, hidden, hidden, {}], 'pool=dmz by hidden, 2'],
    'returns with the CRD': [[pooled, hidden, pooled], 'pool=dmz by spec, 3'],
    'stays when it returns erased': [[pooled, hidden, defaulted], 'pool=dmz by hidden, 2'],
    'yields to an annotation': [[pooled, hidden, { annotation: 'a' }], 'a by annotation, 3'],
    'is not inherited by a new object': [[pooled, { uid: 'u2' }], `${byDefault}, 2`],
    'may be set back to the default': [[pooled, defaulted], `${byDefault}, 2`],
    'is not hidden if it was the default': [[defaulted, hidden, hidden], `${byDefault}, 2`],
    'ends with its annotation': [[{ annotation: 'a' }, hidden], `${byDefault}, 2`],
    'is unknown if it was hidden before': [[hidden, hidden], 'every node by unknown, 1'],
    'becomes known with the CRD': [[hidden, defaulted], `${byDefault}, 2`],
  };
  for (const [title, [versions, expected]] of Object.entries(cases))
    it(`${title}, with and without restarts`, () => {
      assert.equal(reported(versions, false), expected);
      assert.equal(reported(versions, true), expected);
    });
});
