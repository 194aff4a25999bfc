# Replaces tailscale.yaml, which explains the values, for a configuration that has a KubeNodeConfig, as Talos 1.14 generates it.
#
#     talosctl patch machineconfig --nodes NODE --patch @tailscale-1.14.yaml
#
# Control plane machines need tailscale-controlplane.yaml first.
apiVersion: v1alpha1
kind: KubeNodeConfig
nodeIP:
  validSubnets:
    # Delete this entry if the machine has validSubnets already. An IPv6 cluster needs '::/0' here, a dual-stack one both.
    - 0.0.0.0/0
    - '!100.64.0.0/10'
    - '!fd7a:115c:a1e0::/48'
---
apiVersion: v1alpha1
kind: ExtensionServiceConfig
name: tailscale
environment:
  - TS_AUTHKEY=KEY
  - TS_EXTRA_ARGS=--login-server=https://headscale.example.org
