# Helm 4 takes post-renderers only as plugins (docs/install/migration.md). `sluice` must be in the PATH.
apiVersion: v1
type: postrenderer/v1
name: sluice
version: 1.0.0
runtime: subprocess
runtimeConfig:
  platformCommand:
    - command: sluice
