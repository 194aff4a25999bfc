# Connects a machine with a Tailscale or Headscale network, so that its administrators reach it there. mindmesh itself needs only the
# Pod of deploy/tailnet. The machine's image must contain the extension `siderolabs/tailscale`: https://factory.talos.dev
#
#     talosctl patch machineconfig --nodes NODE --patch @tailscale.yaml
#
# A configuration that has a KubeNodeConfig, as Talos 1.14 generates it, needs tailscale-1.14.yaml instead.
# Control plane machines need tailscale-controlplane.yaml first.
# KEY is an auth key with the tag `cluster`. With your own Headscale server, scripts/bootstrap-org.sh writes a copy with both values.
machine:
  kubelet:
    nodeIP:
      # Talos prefers the lowest address, often that of the tailnet, where machines of a cluster cannot reach each other.
      # It appends these to the machine's list and reads it in order. Exclusions alone leave no address.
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
