/** The one raw form that the publisher may write, and specs that come close to it. */
const head = '      router bgp 65001\n';
const line = (address: string): string => `       neighbor ${address} disable-connected-check\n`;
const addresses = ['10.0.0.5', '10.0.0.6'];
const text = head + addresses.map(line).join('');

const router = (all: readonly string[], more: object = {}): object => ({
  asn: 65_001,
  neighbors: all.map((address) => ({ address, asn: 64_512, disableMP: true })),
  ...more,
});

const specOf = (rawConfig: string, routers = [router(addresses)], priority = 20): object => ({
  bgp: { routers },
  raw: { priority, rawConfig },
});

export const uncheckedSpec: object = specOf(text);

const smuggled = '10.0.0.5 shutdown\n neighbor 10.0.0.5';

export const hostileRaw: Readonly<Record<string, object>> = {
  'a further line': specOf(`${text} redistribute kernel\n`),
  'a line in front': specOf(`log file /etc/passwd\n${text}`),
  'a further neighbor': specOf(text + line('10.0.0.7')),
  'a missing neighbor': specOf(head + line('10.0.0.5')),
  'another ASN': specOf(text.replace('65001', '666')),
  'another priority': specOf(text, undefined, 21),
  'a command in an address': specOf(head + line(smuggled), [router([smuggled])]),
  'a peer group as address': specOf(head + line('beef'), [router(['beef'])]),
  'a router in a VRF': specOf(text, [router(addresses, { vrf: 'red' })]),
  'a second router': specOf(text, [router(addresses), router([], { vrf: 'red' })]),
  'a second router with sessions': specOf(text, [
    router(addresses),
    router(addresses, { vrf: 'red', imports: [{ vrf: 'default' }] }),
  ]),
  'no neighbor': specOf(head, [router([])]),
  'no router': specOf(text, []),
};
