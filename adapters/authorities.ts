/** Which certificates Sluice accepts. Each client of TLS takes its options from here. */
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
 * The same for a server, from PEM. A server of Node ignores `allowPartialTrustChain`, so each
 * certificate itself says that it is trusted.
 */
export function trustingClients(pem: string): Trust {
  const blocks = pem.matchAll(/-----BEGIN CERTIFICATE-----([^-]*)/g);
  const ca = [...blocks].map(([, base64 = '']) => {
    const trusted = Buffer.concat([Buffer.from(base64, 'base64'), TRUST_FOR_CLIENTS]);
    const lines = trusted.toString('base64').replaceAll(/.{1,64}/g, '$&\n');
    return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----\n`;
  });
  return { ca };
}
