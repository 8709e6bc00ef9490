name: CI

on:
  push:
    branches: ['**']
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version-file: .node-version
          cache: npm
      - uses: actions/setup-go@v5
        with:
          go-version-file: tools/kube-apiserver/go.mod
          cache: false
      - uses: actions/cache@v4
        with:
          path: ~/.cache/sluice/tools
          key: tools-${{ runner.os }}-${{ hashFiles('tools/*/go.sum', 'dev/controlplane/go-module.ts') }}
      - run: make test

  # The kubelets need root and cgroup v1 on a machine of your own (CONTRIBUTING.md), so only a person starts it.
  shipped:
    if: github.event_name == 'workflow_dispatch'
    runs-on: [self-hosted, linux, x64, cgroup-v1]
    timeout-minutes: 90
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
          go-version-file: tools/kube-apiserver/go.mod
          cache: false
      - run: .ci/run
