#!/bin/sh
# Runs mindmesh from a clone, in the caller's directory: for the pre-commit hook, the GitHub Action and CI jobs.
# The first call installs the packages of the lockfile, Node among them, and builds the program.
root=$(CDPATH='' cd "$(dirname "$0")/.." && pwd) || exit 1
if ! command -v node >/dev/null; then
  echo "mindmesh: no Node was found; install Node 20 or newer, with npm, from https://nodejs.org" >&2
  exit 1
fi

# No package needs an install script, and one would see the caller's API keys.
npm_config_ignore_scripts=true node "$root/scripts/ensure-install.js" </dev/null || exit 1

node=$root/node_modules/.bin/node
[ -x "$node" ] || node=node
exec "$node" "$root/scripts/mindmesh.ts" "$@"
