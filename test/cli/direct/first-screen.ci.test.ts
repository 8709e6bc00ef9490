/** What `status` says first about a large dump, and what the loss of a zone costs. */
import assert from 'node:assert/strict';
import type { ProblemRecord } from '../../../analysis/problems.ts';
import { ask } from './ask.ts';
import { awsObjects, DEAD_NODE, egressIP, withDump } from './aws-dump.ts';

const said = (objects: readonly object[], line: string): Promise<string> =>
  withDump(objects, async (path) => (await ask([...line.split(' '), '--from', path])).out);

/** The nodes, and three EgressIPs that each span two zones. */
const few = awsObjects(false).slice(0, 27);

describe('the first screen of status', () => {
  it('begins with the verdict, and says in one line what is unknown', async () => {
    const text = await said(awsObjects(false), 'status');
    assert.match(text, /^VERDICT +no problem found\n/);
    assert.doesNotMatch(text, /WARNING|bgp-cc/);
    assert.deepEqual(text.match(/^\w+(?=.*unknown)/gm), ['NOTE']);
  });

  it('shows each cause once', async () => {
    const text = await said(awsObjects(true), 'status');
    assert.ok(text.includes(`${DEAD_NODE} is not ready; this affects 25 addresses\n`), text);
    assert.equal(text.match(/NodeDown/g)?.length, 1);
    assert.match(text, /BGP is not established in eu-west-1c; this affects 2 BGP sessions/);
    assert.match(text, /^typo .*InvalidAddress\nvpn .*NoNetwork.*\n24 more addresses/m);
  });

  it('groups addresses that are refused for the same reason', async () => {
    const outside = [1, 2].map((last) => egressIP(`vpn-${last}`, { [`10.9.0.${last}`]: '' }));
    const objects = [...few, ...outside];
    assert.match(
      await said(objects, 'status'),
      /^ADDRESSES +outside the .*; this affects 2 addresses/m,
    );
    assert.match(await said(objects, 'why vpn-1'), /Choose an address in a network of/);
  });

  it('keeps each problem in JSON, with its specific reason', async () => {
    const problems: readonly ProblemRecord[] = JSON.parse(
      await said(awsObjects(true), 'status -o json'),
    ).problems;
    const byReason = Object.groupBy(problems, ({ reason }) => reason);
    assert.equal(byReason['OnNodeThatIsDown']?.length, 25);
    assert.deepEqual(
      byReason['NoNode']?.map(({ specificReason }) => specificReason),
      ['InvalidAddress', 'NoNetwork'],
    );
    assert.match(byReason['SessionDown']?.[0]?.cause ?? '', /is down \(state Active\)$/);
  });
});

describe('the loss of a zone with a subnet of its own', () => {
  it('is met while each EgressIP keeps an address', async () => {
    assert.match(await said(few, 'status'), /zone can be lost: each EgressIP keeps/);
  });

  it('counts the EgressIPs that lose their last address', async () => {
    const objects = [...few, egressIP('solo', { '10.0.18.1': DEAD_NODE })];
    assert.match(await said(objects, 'status'), /losing eu-west-1b leaves 1 EgressIP without/);
    assert.match(
      await said(objects, 'plan --lose zone/eu-west-1b'),
      /^1 EgressIP keeps no address: solo\.$/m,
    );
  });

  it('does not count on an address that has no node', async () => {
    const half = egressIP('half', { '10.0.18.1': DEAD_NODE, '10.9.0.1': '' });
    const plan = await said([...few, half], 'plan --lose zone/eu-west-1b -o json');
    assert.deepEqual(JSON.parse(plan).withoutAddress, ['half']);
  });
});
