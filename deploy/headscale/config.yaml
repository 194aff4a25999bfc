# Configuration of Headscale 0.29 for a small server. Set server_url and tls_letsencrypt_hostname to its name.
server_url: https://headscale.example.org
listen_addr: 0.0.0.0:443
metrics_listen_addr: 127.0.0.1:9090
grpc_listen_addr: 127.0.0.1:50443
tls_letsencrypt_hostname: headscale.example.org
tls_letsencrypt_challenge_type: HTTP-01
tls_letsencrypt_listen: :http
tls_letsencrypt_cache_dir: /var/lib/headscale/cache
acme_url: https://acme-v02.api.letsencrypt.org/directory

noise:
  private_key_path: /var/lib/headscale/noise_private.key
database:
  type: sqlite
  sqlite: { path: /var/lib/headscale/db.sqlite, write_ahead_log: true }
policy: { mode: file, path: /etc/headscale/policy.hujson }

prefixes: { v4: 100.64.0.0/10, v6: "fd7a:115c:a1e0::/48", allocation: sequential }
# Tagged nodes never expire; people log in again after that time.
node:
  expiry: 180d
  ephemeral: { inactivity_timeout: 30m }

dns:
  magic_dns: true
  base_domain: mesh.internal
  override_local_dns: false
  nameservers: { global: [], split: {} }
  search_domains: []
  extra_records: []

# Relays traffic between machines that cannot connect directly.
derp:
  server:
    enabled: true
    region_id: 999
    region_code: own
    region_name: Own
    verify_clients: true
    stun_listen_addr: 0.0.0.0:3478
    private_key_path: /var/lib/headscale/derp_server_private.key
    automatically_add_embedded_derp_region: true
  urls: []
  paths: []
  auto_update_enabled: false

log: { level: info, format: text }
unix_socket: /var/run/headscale/headscale.sock
unix_socket_permission: "0770"
disable_check_updates: true
logtail: { enabled: false }
taildrop: { enabled: false }
