#!/bin/sh
# mindmesh: this script, and an archive of everything it needs, which it unpacks at its first start.
cache=${XDG_CACHE_HOME:-${HOME:+$HOME/.cache}}
if [ -z "$cache" ]; then
  echo "mindmesh: set HOME or XDG_CACHE_HOME to a writable directory with 160 MB of free space" >&2
  exit 1
fi
home=$cache/mindmesh/app-@ID@

if [ ! -x "$home/bin/mindmesh" ]; then
  # Remove leftovers of a start that was killed.
  for part in "$home".part-*; do
    [ -d "$part" ] && ! kill -0 "${part##*-}" 2>/dev/null && rm -rf "$part"
  done
  part=$home.part-$$
  if ! { mkdir -p "$part" && tail -c +4097 "$0" | tar -xzf - -C "$part"; }; then
    rm -rf "$part"
    echo "mindmesh: cannot unpack to $home; this requires 160 MB of free space, gzip and tar" >&2
    exit 1
  fi
  if ! "$part/bin/node" -v >/dev/null; then
    rm -rf "$part"
    echo "mindmesh: the bundled Node cannot run on this machine; on Debian and Ubuntu install libatomic1 and libstdc++6" >&2
    exit 1
  fi
  # If a concurrent start was faster, mv puts this copy inside its directory, so remove it from there.
  mv "$part" "$home" && rm -rf "$home/${part##*/}"
fi
[ "${0##*/}" = kubectl-mindmesh ] && exec "$home/bin/kubectl-mindmesh" "$@"
exec "$home/bin/mindmesh" "$@"
