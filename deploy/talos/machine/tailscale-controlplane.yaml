# Keeps etcd off the tailnet, where machines of a cluster cannot reach each other. For control plane machines only: workers reject it.
# Apply it before tailscale.yaml or together with it, one machine at a time:
#
#     talosctl patch machineconfig --nodes NODE --patch @tailscale-controlplane.yaml --patch @tailscale.yaml
cluster:
  etcd:
    # Talos appends these to the machine's list and reads it in order. Exclusions alone leave no address.
    advertisedSubnets:
      # etcd advertises every match. With several addresses, or IPv6, name the subnet of your machines instead.
      # Delete this entry if the machine has advertisedSubnets already.
      - 0.0.0.0/0
      - '!100.64.0.0/10'
      - '!fd7a:115c:a1e0::/48'
