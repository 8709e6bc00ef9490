# Every test, on the newest servers. Kubelets and real routers need root and cgroup v1, and so a
# machine of your own (CONTRIBUTING.md).
name: All tests

on:
  workflow_call:

permissions:
  contents: read

jobs:
  # Without such a machine, the next job would wait for a day, or a release would skip its tests.
  runner:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - if: vars.OWN_RUNNER != 'true'
        run: echo '::error::These tests need your own runner, and the variable OWN_RUNNER=true.' && exit 1

  all:
    needs: runner
    if: vars.OWN_RUNNER == 'true'
    runs-on: [self-hosted, linux, x64, cgroup-v1]
    timeout-minutes: 480
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version-file: .node-version
      - uses: actions/setup-go@v5
        with:
          go-version-file: tools/quill/go.mod
          cache: false
      - run: sh tools/debian.sh frr frr-pythontools podman crun mmdebstrap iproute2 nftables curl openssl lua5.4 zsh prometheus prometheus-alertmanager
      - run: sh tools/debian.sh ovn-central ovn-host openvswitch-switch bird2 ethtool chromium python3-pip docker-registry
      - run: make test-weekly
