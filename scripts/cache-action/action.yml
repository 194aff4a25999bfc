# The action in the repository's root copies this directory into the workspace. A runner downloads the dependencies of a
# local action only when its step runs, and those of any other action before it evaluates a condition.
name: mindmesh cache
description: Restores or saves one directory.

inputs:
  operation: { description: restore or save, required: true }
  path: { description: The directory., required: true }
  key: { description: Key of the entry., required: true }
  restore-keys: { description: Prefix of entries to restore if the key has none., default: '' }

outputs:
  cache-hit:
    description: Whether the key had an entry.
    value: ${{ steps.restore.outputs.cache-hit }}

runs:
  using: composite
  steps:
    - id: restore
      if: inputs.operation == 'restore'
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ inputs.path }}
        key: ${{ inputs.key }}
        restore-keys: ${{ inputs.restore-keys }}

    - if: always() && inputs.operation == 'save'
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ inputs.path }}
        key: ${{ inputs.key }}
