version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    groups:
      minor-and-patch:
        update-types: [minor, patch]
  # These modules pin the servers and tools of the tests. Nothing of them ships.
  - package-ecosystem: gomod
    directories: ['/tools/*']
    schedule: { interval: monthly }
    # Go marks the module of a tool as indirect, and Dependabot leaves those out by default.
    allow:
      - dependency-type: all
    groups:
      test-servers:
        patterns: ['*']
  - package-ecosystem: docker
    directory: /.devcontainer
    schedule: { interval: monthly }
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule: { interval: monthly }
