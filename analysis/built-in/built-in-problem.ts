/** A fault of the cluster manager, of its marks, or of the webhook that its writes pass. */
export interface BuiltInProblem {
  readonly reason:
    | 'ManagerDown'
    | 'NotHandedBack'
    | 'DuplicateMark'
    | 'InvalidMark'
    | 'MissingMark'
    | 'InvalidAddress'
    | 'WebhookDown'
    | 'WebhookExpires';
  /** A warning changes no exit code. */
  readonly state: 'problem' | 'warning';
  readonly egressIPs: readonly string[];
  readonly detail: string;
  readonly advice: string;
}
