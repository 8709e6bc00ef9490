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
