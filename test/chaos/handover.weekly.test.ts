/** The audit log shows writes of a publisher while another one leads. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Audited, auditedIn } from '../../dev/controlplane/audit.ts';
import { outOfTerm, termsOf } from './handover.ts';

const terms = [
  { by: 'left', fromMs: 0 },
  { by: 'right', fromMs: 1_000 },
  { by: 'left', fromMs: 2_000 },
];
const request = (user: string, atMs: number, doneMs = atMs, status = 200): Audited => {
  return { user, atMs, doneMs, verb: 'patch', path: '/e', status };
};
const late = (...requests: readonly Audited[]): readonly Audited[] => outOfTerm(terms, requests);

describe('the check of handovers', () => {
  it('allows the requests of the leader', () => {
    const all = [request('left', 500, 999), request('right', 1_000), request('left', 2_000)];
    assert.deepEqual(late(...all), []);
  });

  it('reports a request that arrives or is answered while another publisher leads', () => {
    const wrong = [
      request('left', 1_001),
      request('left', 900, 1_100),
      request('left', 1_500, 1_500, 422),
      request('right', 999),
    ];
    assert.deepEqual(late(...wrong, request('right', 1_002)), wrong);
  });

  let folder = '';
  before(() => (folder = mkdtempSync(join(tmpdir(), 'sluice-handover-'))));
  after(() => rmSync(folder, { recursive: true }));

  it('reads the start of each term from the logs', () => {
    const logFile = join(folder, 'publisher.log');
    const line = (msg: string, second: number): string =>
      `${JSON.stringify({ level: 'info', time: `1970-01-01T00:00:0${second}.500Z`, msg })}\n`;
    writeFileSync(
      logFile,
      line('standby', 1) +
        line('this replica is now the leader', 4) +
        line('this replica is now the leader', 9),
    );
    const [first, second] = [4_500, 9_500].map((fromMs) => ({ by: 'left', fromMs }));
    assert.deepEqual(termsOf('left', logFile), [first, second]);
  });

  it('reads all writes from the audit log', () => {
    const event = {
      user: { username: 'left' },
      verb: 'patch',
      requestURI: '/e?fieldManager=sluice',
      requestReceivedTimestamp: '1970-01-01T00:00:01.000250Z',
      stageTimestamp: '1970-01-01T00:00:01.004900Z',
      responseStatus: { code: 422 },
    };
    writeFileSync(join(folder, 'audit.log'), `${JSON.stringify(event)}\n{"user":`);
    const path = '/e?fieldManager=sluice';
    assert.deepEqual(auditedIn({ folder }), [{ ...request('left', 1_000, 1_004, 422), path }]);
  });
});
