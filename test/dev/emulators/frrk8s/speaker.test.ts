/** The stand-in of FRR is as late as the real one. */
import assert from 'node:assert/strict';
import type { Session } from '../../../../dev/emulators/frrk8s/rules.ts';
import { POLL_MS, RELOAD_MS, Speaker } from '../../../../dev/emulators/frrk8s/speaker.ts';

const session: Session = {
  node: 'a1',
  peer: '10.0.0.1',
  vrf: '',
  bfd: false,
  localAsn: 65_001,
  remoteAsn: '64512',
  multihop: false,
  holdSeconds: 180,
  connectSeconds: 10,
  prefixes: ['10.100.0.0/16'],
};

/** Changes a working session just after a poll, and returns each state with its first second. */
function statesAfter(change: Partial<Session>, pollAfterReloadMs = Infinity): readonly string[] {
  const delays = {
    reloadMs: () => RELOAD_MS,
    connectMs: () => 2_000,
    pollMs: () => POLL_MS,
    pollAfterReloadMs: () => pollAfterReloadMs,
  };
  const speaker = new Speaker(delays, ({ remoteAsn }) => remoteAsn === '64512');
  speaker.configure([session], 0);
  let changedMs = 0;
  while (speaker.reports[0]?.isEstablished !== true) {
    changedMs = speaker.wakeAtMs;
    speaker.advance(changedMs);
  }
  speaker.configure([{ ...session, ...change }], changedMs);
  const states: string[] = [];
  for (let second = 0; second < 300; second++) {
    speaker.advance(changedMs + second * 1_000);
    const truth = speaker.established.length > 0 ? 'up' : 'down';
    const state = `${truth}, reported ${speaker.reports[0]?.isEstablished ? 'up' : 'down'}`;
    if (!states.at(-1)?.endsWith(state)) states.push(`${second}: ${state}`);
  }
  return states.slice(1);
}

describe('the stand-in of FRR', () => {
  it('reports the old session of a wrong ASN until the next poll', () => {
    const expected = ['3: down, reported up', '120: down, reported down'];
    assert.deepEqual(statesAfter({ remoteAsn: '64521' }), expected);
  });

  it('does not report a flap between two polls', () => {
    assert.deepEqual(statesAfter({ localAsn: 65_002 }), [
      '3: down, reported up',
      '5: up, reported up',
    ]);
  });

  it('reports a flap for a whole interval if the poll after the reload sees it', () => {
    const expected = ['3: down, reported down', '5: up, reported down', '123: up, reported up'];
    assert.deepEqual(statesAfter({ localAsn: 65_002 }, 0), expected);
  });

  it('keeps a session when BFD, the connect time or the prefixes change', () => {
    assert.deepEqual(statesAfter({ bfd: true, connectSeconds: 5, prefixes: [] }, 0), []);
  });
});
