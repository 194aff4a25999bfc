# A node with all three roles. /usr/share/doc/mindmesh/configuration.md lists all keys;
# `mindmesh config validate` checks this file.
node:
  # name: server-1          # default: the host name
  dataDir: /var/lib/mindmesh

# GitHub signs its webhooks with a secret. To generate one:
#   openssl rand -hex 32 | install -m 600 -o mindmesh /dev/stdin /etc/mindmesh/webhook-secret
# ingest: { github: { secrets: [{ file: /etc/mindmesh/webhook-secret }] } }
