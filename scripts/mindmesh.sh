#!/bin/sh
# Runs mindmesh from a clone, in the caller's directory: for the pre-commit hook, the GitHub Action and CI jobs.
# The first call downloads the package of a release, or builds any other commit. See launch/main.js.
root=$(CDPATH='' cd "$(dirname "$0")/.." && pwd) || exit 1
if ! command -v node >/dev/null; then
  echo "mindmesh: no Node was found; install Node 26, with npm, from https://nodejs.org" >&2
  exit 1
fi

program=$(node "$root/scripts/launch/main.js" </dev/null) || exit
# The program keeps compiled code in the cache too, so it must not use a directory that the launcher rejected.
export XDG_CACHE_HOME="${program%/mindmesh/programs/*}"
exec "$program/bin/mindmesh" "$@"
