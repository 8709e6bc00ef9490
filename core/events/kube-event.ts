/** The Kubernetes Events that Sluice records on objects. */

/** The closed list of reasons of Kubernetes Events (rule E18). */
export type KubeEventReason =
  | 'Assigned'
  | 'Moved'
  | 'Released'
  | 'NoMatchingNodeFound'
  | 'NoAvailableNode'
  | 'UnassignedRequest'
  | 'EgressIPConflict'
  | 'UnsupportedRequest'
  | 'InvalidEgressIP'
  | 'InvalidSelector'
  | 'NoMatchingNamespace'
  | 'OverlappingSelectors'
  /** The egressNodeSelector has vanished with the CRD. */
  | 'SelectorHidden'
  | 'InvalidNodeAnnotation'
  /** On a Node, in assist. */
  | 'LabelRemoved'
  | 'LabelKept'
  | 'LabelRestored'
  | 'LabelAdded'
  | 'DrainFailed'
  /** On an EgressIP: an annotation with one of our policies is invalid. */
  | 'InvalidAnnotation'
  | 'CloudAssignmentRetry'
  | 'CloudUpdateFailed'
  | 'CloudAssignmentFailed'
  | 'CloudDeletionFailed'
  | 'ConflictingWriter'
  /** The API server refuses a write, or does not take it for some seconds. */
  | 'WriteRefused'
  | 'WriteFailed'
  /** On a CUDNBgpConfig or CUDNBgpRouting. */
  | 'SpokesShareASN'
  | 'Ready'
  | 'Deleting';

/** A Kubernetes Event to be recorded on the object of the decision. */
export interface KubeEvent {
  /**
   * A NoticeReason; on a CUDNBgpConfig or CUDNBgpRouting also the reason of the condition that
   * changed, such as `NoRouterNodes`.
   */
  readonly reason: string;
  readonly type: 'Normal' | 'Warning';
  readonly note: string;
}
