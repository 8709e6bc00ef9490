# Made by `make chart`.
schema: olm.package
name: sluice
defaultChannel: alpha
---
# Made by `make chart`.
schema: olm.channel
package: sluice
name: alpha
entries:
  - name: sluice.v0.17.0
    replaces: sluice.v0.16.0
    skipRange: <0.17.0
