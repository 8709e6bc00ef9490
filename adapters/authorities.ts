/** Which certificates Sluice accepts. Each client of TLS takes its options from here. */
import { X509Certificate } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';

type Authorities = NonNullable<SecureContextOptions['ca']>;

export interface Trust<Given extends Authorities = Authorities> {
  readonly ca?: Given;
  readonly allowPartialTrustChain?: true;
}

/**
 * Each given certificate is an authority, also an intermediate one, as for kubectl and curl. Node
 * alone would demand a root. Without `ca`, the authorities are those of Node, or of another option.
 */
export const trusting = <Given extends Authorities>(ca: Given | undefined): Trust<Given> => ({
  ...(ca !== undefined && { ca }),
  allowPartialTrustChain: true,
});

/** What `openssl x509 -addtrust clientAuth` appends to a certificate, in DER. */
const TRUST_FOR_CLIENTS: Buffer = Buffer.from('300c300a06082b06010505070302', 'hex');

/**
 * The same for a server, from PEM. A server of Node ignores `allowPartialTrustChain`, so a
 * certificate whose issuer is missing says itself that it is trusted. The others stay as they are,
 * because that mark ends a chain, and overrides the usages of its authority.
 */
export function trustingClients(pem: string): Trust {
  const blocks = pem.matchAll(/-----BEGIN CERTIFICATE-----([^-]*)/g);
  const all = [...blocks].map(([, text = '']) => new X509Certificate(Buffer.from(text, 'base64')));
  const bySubject = Map.groupBy(all, ({ subject }) => subject);
  const ca = all.map((one) => {
    if (bySubject.get(one.issuer)?.some((issuer) => one.checkIssued(issuer))) return one.toString();
    const trusted = Buffer.concat([one.raw, TRUST_FOR_CLIENTS]);
    const lines = trusted.toString('base64').replaceAll(/.{1,64}/g, '$&\n');
    return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----\n`;
  });
  return { ca };
}
