/** The metrics of a healthy installation, and of the problem behind each alert. */

export interface Series {
  readonly series: string;
  /** In the notation of promtool: `0+1x60` = 0, 1, 2 … */
  readonly values: string;
}

const services = ['watcher', 'assigner', 'publisher', 'bgp', 'aws-sync'] as const;
type ServiceProcess = (typeof services)[number];

/** The labels that a ServiceMonitor gives. */
const targetOf = (service: ServiceProcess): string =>
  `namespace="sluice",job="sluice-${service}",service="sluice-${service}",` +
  `container="${service}",endpoint="http",pod="${service}-a",instance="${service}:8080"`;

export const of = (
  service: ServiceProcess,
  metric: string,
  values: string,
  labels = '',
): Series => ({
  series: `${metric}{${targetOf(service)}${labels && `,${labels}`}}`,
  values,
});

export const problem = (reason: string, severity = 'problem'): Series =>
  of('publisher', 'sluice_problems', '1x120', `severity="${severity}",reason="${reason}"`);

/** The metrics of a healthy installation, for two hours. */
const well: readonly Series[] = [
  ...services.flatMap((service) => [
    of(service, 'up', '1x120'),
    of(service, 'process_start_time_seconds', '1000x120'),
    of(service, 'sluice_log_connected', '1x120'),
    of(service, 'sluice_caught_up', '1x120'),
    of(service, 'sluice_ready', '1x120'),
    of(service, 'sluice_leader', '1x120'),
    of(service, 'sluice_log_unreadable_events', '0x120'),
    of(service, 'nodejs_eventloop_lag_p99_seconds', '0.3x120'),
  ]),
  of('publisher', 'sluice_nats_certificate_expiry_seconds', `${15 * 86_400}x120`),
  of('publisher', 'sluice_log_stored_bytes', '6800000000x120'),
  of('publisher', 'sluice_log_stream_used_ratio', '0.8x120', 'stream="SLUICE_BGP"'),
  of('publisher', 'sluice_log_rollbacks_total', '2x120'),
  of('publisher', 'sluice_problems_known', '1x120'),
  of('publisher', 'sluice_pools_webhook_up', '1x120'),
  of('publisher', 'sluice_failover_refused', '0x120'),
  of('publisher', 'sluice_pools_webhook_expiry_seconds', `${15 * 86_400}x120`),
  problem('ClaimNotReady', 'warning'),
  of('watcher', 'sluice_kubernetes_silent_seconds', '5x120'),
  of('watcher', 'sluice_prober_isolated', '0x120'),
  of('assigner', 'sluice_stopped_if_lost', '1x120', 'lost="zone/a"'),
  of('watcher', 'sluice_unreachable_nodes', '0x120'),
  of('assigner', 'sluice_headroom_unassigned_addresses', '0x120', 'lost="node",selector="a=b"'),
  of('assigner', 'sluice_range_free_ratio', '0.11x120', 'range="dmz"'),
  of('publisher', 'sluice_unassigned_addresses', '0x120', 'reason="NoMatch"'),
  of('publisher', 'sluice_writes_total', '0+10x120', 'result="done"'),
  of('publisher', 'sluice_writes_total', '0x120', 'result="failed"'),
  of('publisher', 'sluice_writes_total', '0x120', 'result="refused"'),
  of('publisher', 'sluice_write_seconds_bucket', '0+10x120', 'le="0.05"'),
  of('publisher', 'sluice_write_seconds_bucket', '0+10x120', 'le="5"'),
  of('publisher', 'sluice_write_seconds_bucket', '0+10x120', 'le="+Inf"'),
  of('publisher', 'sluice_conflicting_writes_total', '0x120'),
  of('publisher', 'sluice_shadow_differences', '0x120'),
  of('publisher', 'sluice_node_labels_removed', '0x70 1x50'),
  of('publisher', 'sluice_node_label_conflicts', '0x120'),
  of('watcher', 'sluice_egressip_duplicate_marks', '0x120'),
  of('watcher', 'sluice_egressip_selectors_hidden', '0x120'),
  of('watcher', 'sluice_node_address_mismatches', '0x120', 'reason="StillHeld"'),
  of('watcher', 'sluice_node_address_mismatches', '2x120', 'reason="NotInUse"'),
  of('publisher', 'sluice_egressip_writes_held', '0x120', 'until="repair"'),
  of('publisher', 'sluice_egressip_writes_held', '0x120', 'until="confirmation"'),
  of('bgp', 'sluice_bgp_sessions_desired', '4x120', 'zone="a"'),
  of('bgp', 'sluice_bgp_sessions_established', '4x120', 'zone="a"'),
  of('bgp', 'sluice_bgp_sessions_closing', '0x120', 'zone="a"'),
  of('bgp', 'sluice_bgp_zone_excused', '0x120', 'zone="a"'),
  // The only router of this zone reboots from minute 81 to minute 92.
  of('bgp', 'sluice_bgp_sessions_desired', '2x120', 'zone="b"'),
  of('bgp', 'sluice_bgp_sessions_established', '2x80 0x11 2x27', 'zone="b"'),
  of('bgp', 'sluice_bgp_zone_excused', '0x80 1x11 0x27', 'zone="b"'),
  of('bgp', 'sluice_bgp_routings', '2x120', 'phase="Ready"'),
  of('bgp', 'sluice_bgp_routings', '0x120', 'phase="Degraded"'),
  of('aws-sync', 'sluice_aws_peers_desired', '6x120'),
  of('aws-sync', 'sluice_aws_peers', '6x120', 'state="available"'),
  of('aws-sync', 'sluice_aws_peers', '0x120', 'state="failed"'),
  of('aws-sync', 'sluice_aws_calls_total', '0+9x120', 'action="DescribeSubnets",code=""'),
  of('aws-sync', 'sluice_aws_source_dest_check_reverts_total', '0x120'),
];

/** The metrics that differ when an alert must fire. */
export const troubles: Readonly<Record<string, readonly Series[]>> = {
  SluiceComponentDown: [of('bgp', 'up', '0x120')],
  SluiceComponentRestarts: [of('assigner', 'process_start_time_seconds', '1000+300x120')],
  SluiceLogUnreachable: [of('watcher', 'sluice_log_connected', '0x120')],
  SluiceNatsCertificateExpires: [
    of('publisher', 'sluice_nats_certificate_expiry_seconds', `${13 * 86_400}x120`),
  ],
  SluiceLogAlmostFull: [of('publisher', 'sluice_log_stored_bytes', '6900000000x120')],
  SluiceKubernetesUnreachable: [of('watcher', 'sluice_kubernetes_silent_seconds', '0+60x120')],
  SluiceNotCaughtUp: [of('publisher', 'sluice_caught_up', '0x120')],
  SluiceLogUnreadable: [of('publisher', 'sluice_log_unreadable_events', '3x120')],
  SluiceLogRolledBack: [of('publisher', 'sluice_log_rollbacks_total', '2x60 3x60')],
  SluiceEventLoopBlocked: [of('assigner', 'nodejs_eventloop_lag_p99_seconds', '0.5x120')],
  SluiceProberIsolated: [of('watcher', 'sluice_prober_isolated', '1x120')],
  SluiceNodesUnreachable: [of('watcher', 'sluice_unreachable_nodes', '2x120')],
  SluiceAddressesUnassigned: [
    of('publisher', 'sluice_unassigned_addresses', '4x120', 'reason="NoMatch"'),
  ],
  SluiceAddressesNotWorking: [problem('OnNodeThatIsDown')],
  SluiceProblemPersists: [of('publisher', 'sluice_problems_known', '0x120')],
  SluiceOneLossFromStopping: [of('assigner', 'sluice_stopped_if_lost', '1x120', 'lost="node/a"')],
  SluiceNoHeadroom: [
    of('assigner', 'sluice_headroom_unassigned_addresses', '1x120', 'lost="node",selector="a=b"'),
  ],
  SluiceRangeAlmostFull: [of('assigner', 'sluice_range_free_ratio', '0.1x120', 'range="dmz"')],
  SluiceFailoverRefused: [of('publisher', 'sluice_failover_refused', '1x120')],
  SluiceLabelRemoved: [of('publisher', 'sluice_node_labels_removed', '1x120')],
  SluiceLabelConflict: [of('publisher', 'sluice_node_label_conflicts', '1x120')],
  SluiceLogBudgetExhausted: [
    of('watcher', 'sluice_log_budget_used_ratio', '1x120', 'budget="claims"'),
  ],
  SluiceDuplicateMarks: [of('watcher', 'sluice_egressip_duplicate_marks', '1x120')],
  SluiceWebhookDown: [of('publisher', 'sluice_pools_webhook_up', '0x120')],
  SluiceWebhookCertificateExpires: [
    of('publisher', 'sluice_pools_webhook_expiry_seconds', `${13 * 86_400}x120`),
  ],
  SluiceMarkMissing: [of('publisher', 'sluice_pools_webhook_unmarked_egressips', '1x120')],
  SluiceNodeDiffers: [
    of('watcher', 'sluice_node_address_mismatches', '1x120', 'reason="StillHeld"'),
  ],
  SluiceSelectorsHidden: [of('watcher', 'sluice_egressip_selectors_hidden', '3x120')],
  SluiceWritesStopped: [of('publisher', 'sluice_egressip_writes_held', '1x120', 'until="repair"')],
  SluiceAwaitsConfirmation: [
    of('publisher', 'sluice_egressip_writes_held', '1x120', 'until="confirmation"'),
  ],
  SluiceWritesFail: [of('publisher', 'sluice_writes_total', '0+10x120', 'result="failed"')],
  SluiceWritesRefused: [of('publisher', 'sluice_writes_total', '0+1x120', 'result="refused"')],
  SluiceDecisionNotWritten: [
    of('publisher', 'sluice_unwritten_since_seconds', '60x120', 'kind="egressip"'),
  ],
  SluiceWritesSlow: [of('publisher', 'sluice_write_seconds_bucket', '0+5x120', 'le="0.05"')],
  SluiceConflictingWriter: [of('publisher', 'sluice_conflicting_writes_total', '0+1x120')],
  SluiceShadowDiffers: [of('publisher', 'sluice_shadow_differences', '7x120')],
  SluiceSessionsClosing: [of('bgp', 'sluice_bgp_sessions_closing', '4x120', 'zone="a"')],
  SluiceZoneWithoutSession: [of('bgp', 'sluice_bgp_sessions_established', '0x120', 'zone="a"')],
  SluiceSessionsMissing: [of('bgp', 'sluice_bgp_sessions_established', '3x120', 'zone="a"')],
  SluiceRoutingDegraded: [of('bgp', 'sluice_bgp_routings', '1x120', 'phase="Degraded"')],
  SluicePeersMissing: [of('aws-sync', 'sluice_aws_peers', '5x120', 'state="available"')],
  SluiceAwsCallsFail: [
    of('aws-sync', 'sluice_aws_calls_total', '0+1x120', 'action="CreateTags",code="Unauthorized"'),
  ],
  SluiceSourceDestCheckReverted: [
    of('aws-sync', 'sluice_aws_source_dest_check_reverts_total', '0+1x120'),
  ],
};

/** The only router of a zone is drained, and stays switched off. */
export const longMaintenance: readonly Series[] = [
  of('bgp', 'sluice_bgp_sessions_established', '0x120', 'zone="a"'),
  of('bgp', 'sluice_bgp_zone_excused', '1x120', 'zone="a"'),
];

/** The healthy metrics, with these series replaced. */
export function houseWith(trouble: readonly Series[]): readonly Series[] {
  const changed = new Set(trouble.map(({ series }) => series));
  return [...well.filter(({ series }) => !changed.has(series)), ...trouble];
}

/** The same trouble in each component that has the metric, as in an outage of what they share. */
export const everywhere = (trouble: readonly Series[]): readonly Series[] =>
  trouble.flatMap(({ series, values }) =>
    services
      .map((service) => series.replace(/namespace=.*:8080"/, targetOf(service)))
      .filter((name) => name === series || well.some((one) => one.series === name))
      .map((name) => ({ series: name, values })),
  );
