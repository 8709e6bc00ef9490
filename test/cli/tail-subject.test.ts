/** What `sluice tail` takes for a subject, and what it says about a wrong one. */
import assert from 'node:assert/strict';
import { parseFilter, streamsOf, subjectFilter } from '../../cli/tail/filter.ts';
import { tail } from '../../cli/tail/tail.ts';
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { egressIP } from './scene.ts';
import { logOf, screenAt } from './stage.ts';

describe('a subject as a filter of the tail', () => {
  const refusals = {
    'sluice.assigner.': /not a valid subject\. It ends with a dot\. Quote/,
    'sluice..egressip.web': /not a valid subject.* empty parts/,
    'sluice.assigner.egressip.my web': /not a valid subject.* without spaces/,
    'sluice.>.web': /not a valid subject\. The wildcard > must be last/,
    'sluice.*.egressip.prod-*': /stand for whole parts.* egressip\/prod-\*/,
    'sluice.assigner': /Did you mean "sluice\.assigner\.>"\?/,
    'sluice.*': /Did you mean "sluice\.\*\.>"\?/,
    'sluice.asigner.>': /second part must be \* or a component: watcher, assigner/,
    'sluice.*.eip.web': /third part .* Did you mean "egressip"\?/,
    'sluice.*.egresip.>': /third part .* Did you mean "egressip"\?/,
    'sluice.*.node.ip-10-0-0-1.ec2.internal': /Write each dot of a name as _/,
    'sluice.*.node.a.>': /Subjects have the form sluice\.COMPONENT\.KIND\.NAME/,
    'sluice.*.egressipclaim.shop:web': /= for a colon/,
    'sluice.*.egressipclaim.shop/web': /A claim is NAMESPACE=NAME/,
  };
  for (const [subject, message] of Object.entries(refusals))
    it(`is refused with exit code 64 if it is "${subject}"`, () => {
      assert.throws(() => parseFilter([subject]), { exitCode: 64, message });
    });

  it('is not mistaken for a kind with its API group, a name with dots, or an address', () => {
    const words = ['eip.v1.k8s.ovn.org', 'node/sluice.bgp.example', 'node/ip-10.*', '10.0.0.1.443'];
    const { subjects, topics, addresses } = parseFilter(words);
    assert.deepEqual([subjects, topics.length, addresses], [undefined, 3, ['10.0.0.1']]);
    for (const word of ['203.0.113.999', 'ip-10-0-0-1.eu-west-1.compute.internal'])
      assert.throws(() => parseFilter([word]), /unknown filter/);
  });

  it('is applied by the server where that is possible', () => {
    const extentOf = (...words: string[]) => {
      const filter = parseFilter(words);
      return [streamsOf(filter).join(), subjectFilter(filter)];
    };
    assert.deepEqual(extentOf('sluice.bgp.>'), ['bgp', undefined]);
    assert.deepEqual(extentOf('sluice.bgp.>', 'bgprouting/shop'), ['bgp', 'bgprouting.shop']);
    assert.deepEqual(extentOf('sluice.watcher.*.a_b'), ['watcher', '*.a_b']);
    assert.deepEqual(extentOf('sluice.bgp.>', 'sluice.watcher.node.>'), ['watcher,bgp', undefined]);
  });

  it('selects among the events about an address', async () => {
    const stored = (stream: ServiceName, sequence: number, name: string, address: string) => {
      const event = egressIP(name, [address], undefined);
      return { stream, sequence, atMs: 0, causes: [], summary: name, event } satisfies StoredEvent;
    };
    const log = logOf([
      stored('watcher', 1, 'old', '10.0.0.1'),
      stored('watcher', 2, 'web', '10.0.0.2'),
      stored('watcher', 3, 'web', '10.0.0.1'),
    ]);
    const filter = parseFilter(['sluice.watcher.egressip.web', '10.0.0.1']);
    const screen = screenAt(0);
    await tail(log, { filter, sinceMs: undefined, follow: false, output: 'json' }, screen);
    assert.equal(JSON.parse(screen.text()).sequence, 3);
  });
});
