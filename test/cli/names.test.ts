/** Names and addresses as people type or paste them: understood or refused, never ignored. */
import assert from 'node:assert/strict';
import { main } from '../../cli/main.ts';
import { programOf } from '../../cli/program.ts';
import { addressIn, joinNames, parseObjectName } from '../../cli/shared/object-name.ts';
import { parseFilter } from '../../cli/tail/filter.ts';
import { screenAt } from './stage.ts';

describe('a kind and a name as two words', () => {
  const { commands } = programOf(screenAt(0));
  const same: readonly (readonly [string, string?])[] = [
    ['why egressip prod-web', 'why egressip/prod-web'],
    ['why eip prod-web 203.0.113.10', 'why eip/prod-web 203.0.113.10'],
    ['why --all egressips.k8s.ovn.org web', 'why --all egressips.k8s.ovn.org/web'],
    ['why pod web', 'why pod/web'],
    ['why pod node', 'why pod/node'],
    ['why pod store/web', 'why pod/store/web'],
    ['why -n store pod web', 'why -n store pod/web'],
    ['why --namespace=store po web', 'why --namespace=store po/web'],
    ['history node worker-1 --since 2d', 'history node/worker-1 --since 2d'],
    ['history ns store', 'history ns/store'],
    ['drain --wait node worker-1', 'drain --wait node/worker-1'],
    ['plan --lose node worker-1', 'plan --lose node/worker-1'],
    ['why node 203.0.113.10'],
    ['why ns 203.0.113.10/32'],
    ['status pod web'],
    ['status -n node worker-1'],
    ['tail egressip assigner'],
  ];
  for (const [typed, meant = typed] of same)
    it(`${typed} means ${meant}`, () => {
      assert.equal(joinNames(typed.split(' '), commands).join(' '), meant);
    });
});

describe('a kind in a name', () => {
  it('may have its API group and version, but no other', () => {
    for (const kind of ['EgressIP', 'eip', 'egressip.k8s.ovn.org', 'egressips.v1.k8s.ovn.org']) {
      assert.deepEqual(parseObjectName(`${kind}/web`), { kind: 'egressip', name: 'web' });
      assert.deepEqual(parseFilter([`${kind}/web`]), parseFilter(['egressip/web']));
    }
    assert.equal(parseObjectName('bgprouting.networking.openshift.io/a').kind, 'bgprouting');
    assert.notEqual(parseObjectName('node.config.openshift.io/cluster').kind, 'node');
  });

  // No cluster and no log exist here: a command that went on would fail with another code.
  const refused: readonly (readonly [string, RegExp])[] = [
    ['drain zone/a', /"zone\/a" is not the name of a node\. Use NAME or node\/NAME$/],
    ['drain node/a/b', /not the name of a node/],
    ['drain node.config.openshift.io/cluster', /not the name of a node/],
    ['drain egressip a', /see: sluice why egressip\/a$/],
    ['nodes pod/a', /not the name of a node/],
    ['status --node zone/a', /not the name of a node/],
    ['status ns/store', /not the name of an EgressIP.*see: sluice why ns\/store$/],
    ['why deploy/web -n store', /does not support "deploy\/web"; use .*pod\/NAMESPACE\/NAME/],
    ['why node/a 192.0.2.1', /takes no address/],
    ['why 192.0.2.0/24', /is a network/],
    ['history svc/web', /has no history/],
    ['tail deploy/web', /unknown filter/],
  ];
  for (const [line, message] of refused)
    it(`is refused in ${line}`, async () => {
      const screen = screenAt(0);
      assert.equal(await main(line.split(' '), screen), 64);
      assert.match(screen.text().trim(), message);
    });
});

describe('a pasted address', () => {
  const forms: Readonly<Record<string, readonly string[]>> = {
    '192.0.2.7': [
      ...['192.0.2.7/32', '192.0.2.7/24', '192.0.2.7:443', '192.0.2.7.443:', '192.0.2.7/51000'],
      ...['SRC=192.0.2.7', 'address/192.0.2.7', '[::ffff:192.0.2.7]:80'],
    ],
    '2001:db8::7': ['2001:DB8:0::7/128', '[2001:db8::7]', '[2001:db8::7]:443', '2001:db8::7.443'],
    '2001:db8::7:443': ['2001:db8::7:443'],
  };
  for (const [address, all] of Object.entries(forms))
    it(`means ${address}`, () => {
      for (const pasted of all) {
        assert.equal(addressIn(pasted), address, pasted);
        assert.deepEqual(parseFilter([pasted]), parseFilter([address]));
      }
    });

  it('is not found in a name', () => {
    for (const text of ['web', 'egressip/192.0.2.7', '192.0.2', '192.0.2.7:http', '[web]', ''])
      assert.equal(addressIn(text), undefined, text);
  });
});
