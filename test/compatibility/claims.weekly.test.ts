/** The claims of the releases before that of `claims.test.ts`. */
import { describeClaimsOf } from './released-claims.ts';

describeClaimsOf({ commit: '758a263', version: '0.3.0', hasRecords: false });
describeClaimsOf({ commit: '291cde7', version: '0.4.0', hasRecords: true });
describeClaimsOf({ commit: 'dbc25c0', version: '0.5.0', hasRecords: true });
describeClaimsOf({ commit: '7f9ff4d', version: '0.6.0', hasRecords: true });
describeClaimsOf({ commit: '22a8335', version: '0.7.0', hasRecords: true });
describeClaimsOf({ commit: '179860f', version: '0.8.0', hasRecords: true });
describeClaimsOf({ commit: '8f238fc', version: '0.9.0', hasRecords: true });
describeClaimsOf({ commit: 'ff87891', version: '0.10.0', hasRecords: true });
describeClaimsOf({ commit: '9b9efd9', version: '0.11.0', hasRecords: true });
describeClaimsOf({ commit: '7e31c54', version: '0.12.0', hasRecords: true });
describeClaimsOf({ commit: '7a0b666', version: '0.13.0', hasRecords: true });
describeClaimsOf({ commit: 'd2fe2ed', version: '0.14.0', hasRecords: true });
describeClaimsOf({ commit: '4c75e0b', version: '0.15.0', hasRecords: true });
