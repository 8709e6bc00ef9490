/** Health probes over TLS, against health servers on the loopback (rule E20). */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { loopbackCertificate } from '../../dev/emulators/frrk8s/webhook.ts';
import { type AgentOptions, HealthAgent } from '../../dev/emulators/health-agent.ts';
import {
  agentOf,
  agents,
  answers,
  probe,
  prober,
  SHORT_MS,
  startProber,
  stopProbes,
} from './probe-site.ts';

describe('a gRPC probe over TLS', () => {
  const folder = mkdtempSync(join(tmpdir(), 'sluice-probe-'));
  const path = (name: string): string => join(folder, name);
  const issue = (name: string, host: string): AgentOptions['tls'] => {
    const { ca, key, cert } = loopbackCertificate(host);
    writeFileSync(path(`${name}.crt`), ca);
    return { key: Buffer.from(key), cert: Buffer.from(cert) };
  };
  after(() => rmSync(folder, { recursive: true }));
  afterEach(() => mock.timers.reset());
  afterEach(stopProbes);

  it('checks the name in the certificate, and follows a rotated CA', async () => {
    const caFile = path('ca.crt');
    const first = issue('first', 'ovncontroller');
    const second = issue('second', 'ovncontroller');
    startProber({ tls: { caFile, serverName: 'ovncontroller' } });

    writeFileSync(caFile, readFileSync(path('first.crt')));
    const agent = await agentOf(first ? { tls: first } : {});
    assert.ok(await answers({ port: agent.port }));
    assert.match((await probe({ port: agent.port })).because, /answered SERVING/);

    const rotated = await agentOf(second ? { tls: second } : {});
    const ask = { port: rotated.port, node: 'worker-2' };
    assert.match((await probe(ask)).because, /failed \(CERT_SIGNATURE_FAILURE\)/);
    writeFileSync(caFile, readFileSync(path('second.crt')));
    assert.ok(await answers(ask));
  });

  it('keeps its connection when the CA is rotated, and then uses the new CA', async () => {
    const caFile = path('rotated.crt');
    const first = issue('before', 'ovncontroller');
    const second = issue('after', 'ovncontroller');
    startProber({ tls: { caFile, serverName: 'ovncontroller' } });
    writeFileSync(caFile, readFileSync(path('before.crt')));
    const agent = await agentOf(first ? { tls: first } : {});
    // Time stands still: after a slow handshake of 200 ms, the prober would dial once more.
    mock.timers.enable({ apis: ['setTimeout'] });
    await probe({ port: agent.port });
    writeFileSync(caFile, readFileSync(path('after.crt')));
    assert.match((await probe({ port: agent.port })).because, /answered SERVING/);
    assert.equal(agent.connections, 1);
    mock.timers.reset();
    await agent.stop();
    const renewed = new HealthAgent(second ? { tls: second } : {});
    renewed.port = agent.port;
    agents.push(await renewed.start());
    prober.forget('worker-1');
    assert.match((await probe({ port: agent.port })).because, /answered SERVING/);
    writeFileSync(caFile, 'no certificate');
    prober.forget('worker-1');
    assert.equal(await answers({ port: agent.port, deadlineMs: SHORT_MS }), false);
  });

  it('rejects another name, and a server without TLS', async () => {
    const tls = issue('other', 'somebody-else');
    startProber({ tls: { caFile: path('other.crt'), serverName: 'ovncontroller' } });
    const other = await agentOf(tls ? { tls } : {});
    const answer = await probe({ port: other.port });
    assert.match(answer.because, /ERR_TLS_CERT_ALTNAME_INVALID/);
    const bare = await agentOf();
    assert.equal(await answers({ node: 'b', port: bare.port, deadlineMs: SHORT_MS }), false);
  });
});
