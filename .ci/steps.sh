# Shared by .ci/run and .ci/full. Runs in the root of the repository.

times=()

# step NAME COMMAND...: runs the command, and records its time and result.
step() {
  local name=$1 began=$SECONDS code=0 result=passed
  shift
  echo "ci: $name"
  "$@" || code=$?
  [ "$code" -eq 0 ] || result=FAILED
  times+=("$(printf '%-16s %5d s  %s' "$name" $((SECONDS - began)) "$result")")
  echo "ci: ${times[-1]}"
  return "$code"
}

print_times() {
  [ "${#times[@]}" -eq 0 ] || printf 'ci: %s\n' '' "${times[@]}" "$(printf '%-16s %5d s' total "$SECONDS")"
}
trap print_times EXIT

# Installs what the npm scripts need. Each suite installs the rest itself.
set_up() {
  local sudo=()
  if ! command -v npm >/dev/null; then
    echo 'ci: npm was not found; install Node 26 from https://nodejs.org' >&2
    return 1
  fi
  if ! command -v git >/dev/null; then
    [ "$(id -u)" -eq 0 ] || sudo=(sudo)
    "${sudo[@]}" apt-get update &&
      "${sudo[@]}" apt-get install --yes --no-install-recommends ca-certificates git || return
  fi
  npm run --silent setup
}

suite() { npm run --silent suite -- "$@"; }
