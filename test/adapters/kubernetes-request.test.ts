/** Single requests to the Kubernetes API. */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { openCluster } from '../../adapters/kubernetes/cluster.ts';
import { tokenFile } from '../../adapters/kubernetes/in-cluster.ts';
import type { KubeRequest } from '../../core/ports.ts';
import { object } from './apiserver-double.ts';
import { egressIPs, setting, closeSettings } from './kubernetes-setting.ts';

const patch: KubeRequest = {
  method: 'PATCH',
  path: `${egressIPs}/web?fieldManager=sluice`,
  contentType: 'application/merge-patch+json',
  body: { status: { items: [] } },
};
const patient = new AbortController().signal;

describe('a request to the Kubernetes API', () => {
  afterEach(() => mock.timers.reset());
  afterEach(closeSettings);

  it('is sent as it was given, and answered in full', async () => {
    const here = await setting();
    const answer = here.cluster.request(patch, patient);
    const sent = await here.api.next();
    assert.equal(sent.method, 'PATCH');
    assert.equal(sent.path, `${egressIPs}/web`);
    assert.equal(sent.query.get('fieldManager'), 'sluice');
    assert.equal(sent.header('content-type'), 'application/merge-patch+json');
    assert.deepEqual(JSON.parse(sent.body), patch.body);
    sent.json(200, object('web', '12'));
    const expected = { status: 200, body: object('web', '12'), message: '', retryAfterMs: 0 };
    assert.deepEqual(await answer, expected);
  });

  it('reaches an API server below a path', async () => {
    const here = await setting();
    const cluster = openCluster({ server: `${here.api.url}/k8s/clusters/c-1/` });
    const answer = cluster.get('/version', patient);
    const sent = await here.api.next();
    assert.equal(sent.path, '/k8s/clusters/c-1/version');
    sent.json(200, {});
    await answer;
    await cluster.close();
  });

  it('returns the message and Retry-After of a refusal', async () => {
    const here = await setting();
    const answer = here.cluster.request(patch, patient);
    const details = { retryAfterSeconds: 3 };
    (await here.api.next()).json(422, { kind: 'Status', message: 'uid is immutable', details });
    const { status, message, retryAfterMs } = await answer;
    assert.deepEqual(
      { status, message, retryAfterMs },
      {
        status: 422,
        message: 'uid is immutable',
        retryAfterMs: 3000,
      },
    );
  });

  it('returns status 0 without a connection', async () => {
    const here = await setting();
    const answer = here.cluster.request(patch, patient);
    (await here.api.next()).cut();
    assert.equal((await answer).status, 0);
    await here.api.stop();
    const { status, message } = await here.cluster.request(patch, patient);
    assert.equal(status, 0);
    assert.match(message, /ECONNREFUSED/);
  });

  it('is cancelled after its deadline', async () => {
    const here = await setting({ deadlineMs: 900 });
    mock.timers.enable({ apis: ['setTimeout'] });
    const answer = here.cluster.request(patch, patient);
    const sent = await here.api.next();
    mock.timers.tick(900);
    await sent.dropped();
    const { status, message } = await answer;
    assert.deepEqual([status, message], [0, 'no answer within 900 ms']);
  });

  it('waits for a write as long as the server does, which is 34 s', async () => {
    const here = await setting();
    mock.timers.enable({ apis: ['setTimeout'] });
    const pooled = here.cluster.request(patch, patient);
    await here.api.next();
    mock.timers.tick(4_000);
    assert.equal((await pooled).status, 0);
    const repeated = here.cluster.request(patch, patient);
    const sent = await here.api.next();
    mock.timers.tick(34_500);
    sent.json(504, { kind: 'Status', message: 'request did not complete' });
    assert.equal((await repeated).message, 'request did not complete');
  });

  it('is cancelled when its signal is aborted', async () => {
    const here = await setting();
    const control = new AbortController();
    const answer = here.cluster.request(patch, control.signal);
    const sent = await here.api.next();
    control.abort();
    await sent.dropped();
    assert.equal((await answer).status, 0);
  });

  it('is never sent if it was cancelled while it waited for a connection', async () => {
    const here = await setting({ connections: 16 });
    const others = Array.from({ length: 16 }, () => here.cluster.request(patch, patient));
    const control = new AbortController();
    const answer = here.cluster.request(patch, control.signal);
    const sent = [];
    while (sent.length < others.length) sent.push(await here.api.next());
    control.abort();
    assert.equal((await answer).status, 0);
    for (const exchange of sent) exchange.json(200, {});
    await Promise.all(others);
    void here.cluster.get(egressIPs, patient);
    assert.equal((await here.api.next()).method, 'GET');
  });

  it('joins an answer that is split inside a character', async () => {
    const here = await setting();
    const answer = here.cluster.request(patch, patient);
    const sent = (await here.api.next()).open();
    for (const byte of Buffer.from('"出口"')) sent.write(Uint8Array.of(byte));
    sent.end();
    assert.equal((await answer).body, '出口');
  });

  it('returns status 0 for half an answer', async () => {
    const here = await setting();
    const answer = here.cluster.request(patch, patient);
    const sent = (await here.api.next()).open();
    sent.write('{"kind":');
    await new Promise((resolve) => setImmediate(resolve));
    sent.cut();
    assert.equal((await answer).status, 0);
  });

  it('is not repeated when the server fails', async () => {
    const here = await setting();
    const answer = here.cluster.request(patch, patient);
    (await here.api.next()).refuse(503, 'busy', { 'retry-after': '2' });
    const { status, retryAfterMs } = await answer;
    assert.deepEqual([status, retryAfterMs], [503, 2000]);
    assert.equal(here.api.unanswered, 0);
  });

  it('reads the token again, once, after a 401', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'sluice-token-'));
    const file = join(folder, 'token');
    await writeFile(file, 'first\n');
    const here = await setting({ authorization: tokenFile(file) });
    const accepted = here.cluster.request(patch, patient);
    const first = await here.api.next();
    assert.equal(first.header('authorization'), 'Bearer first');
    await writeFile(file, 'second\n');
    first.refuse(401, 'Unauthorized');
    const second = await here.api.next();
    assert.equal(second.header('authorization'), 'Bearer second');
    second.json(200, {});
    assert.equal((await accepted).status, 200);
    const refused = here.cluster.request(patch, patient);
    (await here.api.next()).refuse(401, 'Unauthorized');
    assert.equal((await refused).status, 401, 'the same token is not tried twice');
    await rm(folder, { recursive: true });
  });

  it('for a collection returns all pages, or fails with the reason', async () => {
    const here = await setting();
    const objects = here.cluster.list(egressIPs, patient);
    (await here.api.next()).list('10', [object('a', '3')], 'more');
    (await here.api.next()).list('10', [object('b', '4')]);
    assert.deepEqual(
      (await objects).map(({ metadata }) => metadata.name),
      ['a', 'b'],
    );
    const refused = assert.rejects(here.cluster.list(egressIPs, patient), /egressips: forbidden/);
    (await here.api.next()).refuse(403, 'forbidden');
    await refused;
  });
});
