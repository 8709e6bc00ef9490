/** The claims of the last release. */
import { describeClaimsOf } from './released-claims.ts';

describeClaimsOf({ commit: 'd9be7d3', version: '0.16.0', hasRecords: true });
