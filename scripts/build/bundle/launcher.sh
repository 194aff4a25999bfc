#!/bin/sh
# Starts mindmesh with the Node of its package, or else with the one in PATH. bundle.ts copies this file into bin/.
self=$0
while [ -L "$self" ]; do
  target=$(readlink "$self")
  case $target in
    /*) self=$target ;;
    *) self=${self%/*}/$target ;;
  esac
done
home=$(cd "${self%/*}/.." && pwd -P) || exit 1

# kubectl runs a program of this name for `kubectl mindmesh`.
if [ "${0##*/}" = kubectl-mindmesh ] || [ "${self##*/}" = kubectl-mindmesh ]; then
  set -- --kubectl-plugin "$@"
fi

# By default, glibc keeps a heap for almost every thread, which takes 65 MiB more.
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-1}"
# It would also keep the memory of large buffers after they are freed.
export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-131072}"

# The Node of our packages is built for glibc. Alpine Linux, for example, has another C library.
if [ -x "$home/bin/node" ]; then
  if [ -e /lib64/ld-linux-x86-64.so.2 ] || [ -e /lib/ld-linux-aarch64.so.1 ] || [ "$(uname -s)" = Darwin ]; then
    exec "$home/bin/node" "$home/mindmesh.js" "$@"
  fi
fi
if ! command -v node >/dev/null; then
  echo "mindmesh: no Node was found; install Node 26 or newer from https://nodejs.org" >&2
  exit 1
fi
exec node "$home/mindmesh.js" "$@"
