#!/bin/bash
# cache-action.sh restore|save: a stand-in for actions/cache with one path. Keeps its entries in CACHE_STORE.
# https://docs.github.com/actions/reference/workflows-and-actions/dependency-caching#cache-key-matching
set -euo pipefail
# An entry matches only a step with the same path. RUNNER_TEMP is fixed on a hosted runner, but not with act.
store=$CACHE_STORE/$(sha256sum <<<"${CACHE_PATH#"$RUNNER_TEMP"}" | cut -c1-16)
mkdir -p "$store"

restore() {
  while read -r prefix; do
    [ -n "$prefix" ] || continue
    # The exact key, or else the newest entry with that prefix.
    found=$(ls -d "$store/$prefix" 2>/dev/null || ls -dt "$store/$prefix"* 2>/dev/null) || continue
    found=${found%%$'\n'*}
    mkdir -p "$CACHE_PATH"
    tar --extract --file "$found" --directory "$CACHE_PATH"
    if [ "$found" = "$store/$CACHE_KEY" ]; then echo cache-hit=true; else echo cache-hit=false; fi
    return
  done <<<"$CACHE_KEY"$'\n'"$CACHE_RESTORE_KEYS"
}

save() {
  # Entries are immutable. Neither an existing key nor a missing path fails the step.
  if [ -e "$store/$CACHE_KEY" ] || [ ! -e "$CACHE_PATH" ]; then return; fi
  tar --create --file "$store/$CACHE_KEY" --directory "$CACHE_PATH" .
}

"$1" >>"$GITHUB_OUTPUT"
