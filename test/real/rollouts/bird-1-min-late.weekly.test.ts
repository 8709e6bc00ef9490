/** See `bird-late-asn.ts`. Each delay has a file, so that both can run at the same time. */
import { describeLateAsn } from './bird-late-asn.ts';

describeLateAsn(1);
