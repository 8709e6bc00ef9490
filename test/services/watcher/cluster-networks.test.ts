/** What the watcher reports in place of a Network.operator. */
import assert from 'node:assert/strict';
import { SERVICE_CIDRS } from '../../../core/kinds.ts';
import { listed, noProbes, notServed, put, Watched } from './bench.ts';
import { FRR_PODS, NETWORKS, object, podObject } from './bgp-objects.ts';

const watched = (more: object = {}): Watched =>
  new Watched({ ...noProbes, platform: 'None', ...more });
const factOf = (one: Watched): unknown => one.log.get('clusternetworks/cluster');
const serviceCidr = (name: string, ...cidrs: string[]) => ({ ...object(name), spec: { cidrs } });
const usual = {
  kind: 'ClusterNetworksObserved',
  frrNamespace: 'openshift-frr-k8s',
  services: [],
  reserved: [],
};

describe('the networks of the cluster', () => {
  it('are not reported on OpenShift, unless a setting is unusual', () => {
    assert.equal(factOf(watched().observe(listed(NETWORKS, []))), undefined);
    const one = watched({ clusterCidrs: ['10.9.0.0/16'] }).observe(listed(NETWORKS, []));
    assert.deepEqual(factOf(one), { ...usual, reserved: ['10.9.0.0/16'] });
  });

  it('are reported without Network.operator once the ServiceCIDRs are listed', () => {
    const one = watched().observe(notServed(NETWORKS));
    assert.equal(factOf(one), undefined);
    one.observe(listed(SERVICE_CIDRS, [serviceCidr('kubernetes', '10.96.0.0/16', 'nonsense')]));
    one.observe(put(SERVICE_CIDRS, serviceCidr('more', 'fd00:96::/112')));
    assert.deepEqual(factOf(one), { ...usual, services: ['10.96.0.0/16', 'fd00:96::/112'] });
  });

  it('lack the services where those cannot be listed, unless they were known', () => {
    const one = watched().observe(notServed(NETWORKS), notServed(SERVICE_CIDRS));
    assert.deepEqual(factOf(one), usual);
    one.observe(listed(SERVICE_CIDRS, [serviceCidr('kubernetes', '10.96.0.0/16')]));
    one.restart().observe(notServed(NETWORKS), notServed(SERVICE_CIDRS));
    assert.deepEqual(factOf(one), { ...usual, services: ['10.96.0.0/16'] });
  });

  it('name the namespace of frr-k8s, in which alone its pods count', () => {
    const one = watched({ frrNamespace: 'frr' }).observe(listed(NETWORKS, []));
    assert.deepEqual(factOf(one), { ...usual, frrNamespace: 'frr' });
    one.observe(listed(FRR_PODS, [podObject('a')]));
    one.observe(listed(FRR_PODS.replace('openshift-frr-k8s', 'frr'), [podObject('b')]));
    assert.deepEqual([one.log.has('frrpod/a'), one.log.has('frrpod/b')], [false, true]);
  });
});
