#!/usr/bin/env bash
# scripts/init-child.sh NAME: creates the directory ../NAME for an organisation, with its configuration and its keys.
set -euo pipefail
name=${1:?usage: scripts/init-child.sh NAME}
folder="$PWD/../$name"
cd "$(dirname "${BASH_SOURCE[0]}")/.."
exec npm run -s mindmesh -- org init "$name" --folder "$folder"
