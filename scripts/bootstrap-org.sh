#!/usr/bin/env bash
# Installs an organisation in a Kubernetes cluster: see --help.
set -euo pipefail
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
(cd "$repository" && node scripts/ensure-install.js)
exec node "$repository/scripts/bootstrap/main.ts" "$@"
