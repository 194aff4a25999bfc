#!/bin/sh
# Starts mindmesh on the Node that came with it, else on the one in PATH. bundle.ts copies this to bin/mindmesh.
self=$0
while [ -L "$self" ]; do
  target=$(readlink "$self")
  case $target in
    /*) self=$target ;;
    *) self=${self%/*}/$target ;;
  esac
done
home=$(cd "${self%/*}/.." && pwd -P) || exit 1

# By default, glibc keeps a heap for almost every thread, which takes 65 MiB more.
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-1}"

# That Node is built for glibc; Alpine Linux, for one, has another C library.
if [ -e /lib64/ld-linux-x86-64.so.2 ] || [ -e /lib/ld-linux-aarch64.so.1 ] || [ "$(uname -s)" = Darwin ]; then
  # Beside the bundle in our own packages; as a package of its own where npm installed it.
  for node in "$home"/bin/node "$home"/../node_modules/node-*/bin/node "$home"/../../node-*/bin/node; do
    [ -x "$node" ] && exec "$node" "$home/mindmesh.js" "$@"
  done
fi
if ! command -v node >/dev/null; then
  echo "mindmesh: no Node was found; install Node 24 or newer from https://nodejs.org" >&2
  exit 1
fi
exec node "$home/mindmesh.js" "$@"
