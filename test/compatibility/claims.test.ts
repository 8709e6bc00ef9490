/** The claims of the last release. */
import { describeClaimsOf } from './released-claims.ts';

describeClaimsOf({ commit: '4c75e0b', version: '0.15.0', hasRecords: true });
