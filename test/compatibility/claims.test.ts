/** The claims of the first two releases that had any, and of the last release. */
import { describeClaimsOf } from './released-claims.ts';

describeClaimsOf({ commit: '758a263', version: '0.3.0', hasRecords: false });
describeClaimsOf({ commit: '291cde7', version: '0.4.0', hasRecords: true });
describeClaimsOf({ commit: '4c75e0b', version: '0.15.0', hasRecords: true });
