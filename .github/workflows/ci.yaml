# CONTRIBUTING.md says what the runner needs, and why a hosted one cannot pass.
name: CI

# The tests run as root on a machine of your own, so pull requests from forks do not start them.
on:
  push:
    branches: ['**']
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: [self-hosted, linux, x64, cgroup-v1]
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/setup-go@v5
        with:
          go-version-file: tools/kube-apiserver/go.mod
          cache: false
      - run: .ci/run
        env:
          CI: 'true'
