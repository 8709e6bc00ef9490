/** One event of each kind on ranges and claims, with every field. */
const selector = { matchLabels: { a: 'b' }, matchExpressions: [] };
const conditions = [{ type: 'Ready', status: 'True', reason: 'r', message: 'm' } as const];
const addresses = ['10.0.0.1'];
const about = { name: 'n', uid: 'u', createdMs: 1, generation: 2 };
const claimStatus = { addresses, egressIP: 'e', conditions, observedGeneration: 2 };
const rangeStatus = {
  ...{ total: 1e15, used: 1, held: 2, free: 3, allHeldSinceMs: 4, observedGeneration: 2 },
  groups: [{ name: 'g', total: 5, free: 6 }],
  holds: [{ address: '10.0.0.2', sinceMs: 7, claim: 'a:b', namespaceUid: 'v' }],
  others: addresses,
  conditions,
};
const served = { range: 'r', namespaceUid: 'v', addresses, podSelector: selector };

export const claimSamples = {
  RangeObserved: {
    range: {
      ...about,
      groups: [{ name: 'g', addresses }],
      namespaceSelector: selector,
      maxPerNamespace: 1,
      holdForMs: -1,
      endHolds: addresses,
      handOver: [],
      nodeSelector: selector,
      status: rangeStatus,
    },
  },
  RangeDeleted: { name: 'n', uid: 'u' },
  ClaimObserved: {
    claim: {
      ...about,
      ...served,
      namespace: 's',
      namespaceLabels: { a: 'b' },
      status: claimStatus,
    },
  },
  ClaimDeleted: { name: 's:n', uid: 'u' },
  ClaimListObserved: { listed: true },
  ClaimDecided: {
    name: 's:n',
    uid: 'u',
    allocation: { ...served, nodeSelector: selector },
    write: 'create',
    egressIPUid: 'e',
    isGranted: true,
    status: claimStatus,
  } as const,
  RangeDecided: { name: 'n', uid: 'u', status: rangeStatus },
  ClaimForgotten: { name: 's:n' },
  RangeForgotten: { name: 'n' },
  ClaimPublished: { name: 's:n', failure: 'f' },
  RangePublished: { name: 'n', failure: 'f' },
};
