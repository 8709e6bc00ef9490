/** What a cloud demands of ASNs, and the spec alone does not show. */
import type { AwsScope, BgpConfig } from '../../../core/events/bgp.ts';
import type { Region } from '../discovery/region.ts';
import type { DesiredPeer } from './desired-peers.ts';
import type { Draft } from './draft.ts';

const MEMBERS_PER_SPOKE = 8;

/** Returns whether peers with the ASN of the spec can be made. If not, the existing ones stay. */
export function checkASN(
  { localASN }: BgpConfig,
  { routeServerIDs, siteToSiteDataTransfer }: AwsScope,
  region: Region,
  desired: readonly DesiredPeer[],
  draft: Draft,
): boolean {
  const members = desired.filter(({ endpoint }) => endpoint.isMembership);
  if (siteToSiteDataTransfer && members.length > MEMBERS_PER_SPOKE)
    draft.warn(
      'SpokesShareASN',
      'with siteToSiteDataTransfer each spoke needs its own ASN, but all have localASN: ' +
        `turn it off, or select at most ${MEMBERS_PER_SPOKE} router nodes`,
    );
  if (!routeServerIDs.some((id) => region.servers.get(id)?.asn === localASN)) return true;
  // What the cloud has accepted counts more than this rule.
  if ([...region.peers.values()].some(({ asn }) => asn === localASN)) return true;
  draft.fail(
    'spec.bgp.localASN',
    `${localASN} is the ASN of the ${region.traits.server}; use another`,
  );
  return false;
}
