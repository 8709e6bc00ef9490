/** A setting that no longer exists is refused, with the name of its replacement. */
import assert from 'node:assert/strict';
import { parseScript } from '../../cli/rehearse/parse.ts';
import { asArgs, chart, helm3, type Values } from '../../dev/controlplane/helm.ts';
import { readConfig } from '../../runtime/config/config.ts';
import { readProbeSettings, tuningOf } from '../../runtime/config/probe-file.ts';

describe('a removed setting', () => {
  it('is refused by a component', () => {
    assert.throws(() => readConfig({ SLUICE_PROBE_FAILURES: '3' }), /by SLUICE_PROBE_GRACE$/);
    assert.throws(() => readProbeSettings('failures: 3', tuningOf(readConfig({}))), /by grace$/);
  });

  it('is refused in a rehearsal, where its replacement may stand', () => {
    assert.throws(() => parseScript('settings: {failures: 3}'), /replaced by grace$/);
    assert.throws(() => parseScript('cloud: {grips: {a: busy}}'), /replaced by releaseFails$/);
    assert.throws(() => parseScript('expect: {said: placed}'), /replaced by tail$/);
    assert.throws(() => parseScript('cloud: {said: placed}'), /has no "said"; known/);
  });

  const render = async (values: Values) =>
    (await helm3()).run(['template', 'sluice', chart, ...asArgs(values)]);

  for (const [values, advice] of [
    [{ 'config.SLUICE_PROBE_FAILURES': 3 }, /use config.SLUICE_PROBE_GRACE/],
    [{ 'probeSettings.failures': 3 }, /use probeSettings.grace/],
    [{ prometheusRule: { oldNames: true } }, /use SluiceComponentDown, /],
    [{ prometheusRule: { disabled: ['SluiceRoomDown'] } }, /now called SluiceComponentDown/],
    [{ prometheusRule: { enabled: true, runbookUrl: 'x.md' } }, /use runbookUrl/],
  ] as const)
    it(`is refused by the chart: ${JSON.stringify(values)}`, async () =>
      assert.match((await render(values)).err, advice));

  it('may have the default that --reuse-values brings', async () => {
    const prometheusRule = { oldNames: false, runbookUrl: 'operating.md' };
    const { status, err } = await render({ prometheusRule });
    assert.equal(status, 0, err);
  });
});
