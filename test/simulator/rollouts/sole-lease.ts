/** The lease of a replica that never has a rival. Renewals would be half of a seed's work. */
import { Lease } from '../../../runtime/lease.ts';

export class SoleLease extends Lease {
  override get leads(): boolean {
    return true;
  }

  override mayWrite(): boolean {
    return true;
  }

  override release(): Promise<void> {
    return Promise.resolve();
  }
}
