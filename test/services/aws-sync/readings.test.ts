/** The metrics of aws-sync are those that the alerts and the dashboard use. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { awsMetrics } from '../../../services/aws-sync/metrics.ts';
import { awsSync } from '../../../services/aws-sync/service.ts';

const file = (name: string): string =>
  readFileSync(new URL(`../../../helm/sluice/files/${name}`, import.meta.url), 'utf8');

describe('the metrics of aws-sync', () => {
  it('include all that the alerts and the dashboard use', () => {
    const state = awsSync().initialState();
    const call = { action: 'DescribeSubnets', code: '' };
    state.counters.calls.set('DescribeSubnets ', { ...call, count: 1 });
    const names = new Set([...awsMetrics(state)].map(({ name }) => `sluice_${name}`));
    const asked = (file('alerts.yaml') + file('dashboard.json')).match(/\bsluice_aws_[a-z_]+/g);
    assert.ok((asked ?? []).length > 6);
    assert.deepEqual(
      (asked ?? []).filter((name) => !names.has(name)),
      [],
    );
  });

  it('include every state of peers, even without peers', () => {
    const peers = [...awsMetrics(awsSync().initialState())].filter(
      ({ name }) => name === 'aws_peers',
    );
    assert.deepEqual(
      peers.map(({ labels, value }) => [labels?.['state'], value]),
      [
        ['pending', 0],
        ['available', 0],
        ['deleting', 0],
        ['failing', 0],
        ['failed', 0],
      ],
    );
  });
});
