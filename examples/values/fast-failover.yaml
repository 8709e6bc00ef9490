# Probe settings for a stable network: a dead node is unreachable after 0.4 to 0.5 s.
# A node whose network is gone for more than 0.3 s may lose its addresses. Read "Under a second" in
# docs/guide/failover.md first.
#
#   helm upgrade sluice helm/sluice -n sluice --reuse-values -f examples/values/fast-failover.yaml
probeSettings:
  interval: 0.1
  timeout: 0.4
