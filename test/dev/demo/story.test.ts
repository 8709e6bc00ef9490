/** The demo prints what Sluice changed and the result, however many events a step has. */
import assert from 'node:assert/strict';
import type { Event } from '../../../core/events/event.ts';
import { type LogLine, storyOf, traceOf } from '../../../dev/demo/story.ts';

/** A line with only those fields of its event by which it is chosen. */
const line = (object: string, summary: string, event: object): LogLine => ({
  time: '2026-01-05T10:00:00.000Z',
  subject: object,
  object,
  summary,
  event: event as Event,
});

const config = (summary: string): LogLine =>
  line('cudnbgpconfig/cluster', summary, { kind: 'BgpConfigDecided' });

const frr = (summary: string, wrote: string, failing = ''): LogLine =>
  line('frr/a', summary, {
    kind: 'ObjectPublished',
    object: 'FRRConfiguration',
    name: 'a',
    wrote,
    failing,
  });

const peer = (name: string, change: string, result = 'done'): LogLine =>
  line(`peer/${name}`, change, { kind: 'PeerChanged', change, result });

describe('a step of the demo', () => {
  it('shows what was written, then only the last state of the resource', () => {
    const story = storyOf([
      ...Array.from({ length: 50 }, () => config('Configuring')),
      line('frr/a', 'is needed', { kind: 'ObjectDecided' }),
      frr('was refused', 'create', 'webhook'),
      frr('created', 'create'),
      config('Ready'),
      frr('is up to date', ''),
    ]);
    assert.deepEqual(story, ['frr/a  created', 'cudnbgpconfig/cluster  Ready']);
  });

  it('counts many changes of one sort, and leaves out calls that failed', () => {
    const created = ['a', 'b', 'c'].map((name) => peer(name, 'create'));
    assert.deepEqual(storyOf([peer('x', 'create', 'refused'), ...created, peer('d', 'delete')]), [
      'peer/a  create',
      '… and 2 more peers created',
      'peer/d  delete',
    ]);
  });

  it('traces events by their time, whichever arrives first', () => {
    const write = { ...frr('created', 'create'), time: '2026-01-05T10:00:00.020Z' };
    assert.deepEqual(traceOf([write, config('Ready')]), [
      'cudnbgpconfig/cluster  Ready',
      'frr/a  created',
    ]);
  });

  it('shows a line once, and ends with the deletion of a resource', () => {
    const gone = line('cudnbgpconfig/cluster', 'gone', { kind: 'ResourceForgotten' });
    const story = storyOf([config('Ready'), frr('gone', 'delete'), frr('gone', 'delete'), gone]);
    assert.deepEqual(story, ['frr/a  gone', 'cudnbgpconfig/cluster  gone']);
  });
});
