/** Hosts are probed only in the allowed networks. */
import assert from 'node:assert/strict';
import { openProber } from '../../adapters/probes/prober.ts';
import { contains, parseAddress } from '../../core/address.ts';
import type { ProbeAnswer, ProbePath } from '../../core/ports.ts';
import { readConfig } from '../../runtime/config/config.ts';
import { freePort } from '../../dev/controlplane/port.ts';
import { hostProbesOf } from '../../dev/up-settings.ts';

async function ask(cidrs: string, path: ProbePath, address: string): Promise<ProbeAnswer> {
  const prober = openProber({
    hostCidrs: readConfig({ SLUICE_PROBE_HOST_CIDRS: cidrs }).probeHostCidrs,
  });
  const target = { addresses: [address], port: await freePort(), deadlineMs: 5000 };
  const { signal } = new AbortController();
  return prober
    .probe({ node: 'a', path, mode: 'tcp', ...target }, signal)
    .finally(() => prober.close());
}

describe('SLUICE_PROBE_HOST_CIDRS', () => {
  it('limits the probes of hosts, and not those of agents', async () => {
    assert.match((await ask('127.1.0.0/16', 'host', '127.2.0.1')).because, /outside of/);
    assert.equal((await ask('::1/128, 127.1.0.0/16', 'host', '127.1.0.1')).result, 'answered');
    assert.equal((await ask('127.1.0.0/16', 'agent', '127.2.0.1')).result, 'answered');
    assert.equal((await ask('', 'host', '127.2.0.1')).result, 'answered');
  });

  it('must list networks', () => {
    assert.throws(() => readConfig({ SLUICE_PROBE_HOST_CIDRS: '10.0.0.1' }), /allowed: networks/);
  });

  it('has only addresses of this machine in `make up`', () => {
    const { probeHostPort, probeHostCidrs } = readConfig(hostProbesOf({}));
    const asked = ['127.64.1.1', '203.0.113.11']
      .flatMap((text) => parseAddress(text) ?? [])
      .map((address) => probeHostCidrs.some((cidr) => contains(cidr, address)));
    assert.deepEqual([probeHostPort, ...asked], [9107, true, false]);
  });
});
