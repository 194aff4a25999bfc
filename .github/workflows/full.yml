name: Full
on:
  schedule: [{ cron: '17 2 * * *' }]
  workflow_dispatch:
    inputs:
      suites: { type: string, description: 'arguments of .ci/full, such as --since main; empty for all suites' }
  workflow_call:
    inputs:
      suites: { type: string }

permissions: {}

jobs:
  choose:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { contents: read }
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false, fetch-depth: 0 }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, check-latest: true, package-manager-cache: false }
      - id: list
        env: { SUITES: '${{ inputs.suites }}' }
        # Naming the shell enables pipefail.
        shell: bash
        run: |
          read -ra arguments <<< "$SUITES"
          suites=$(.ci/full --list "${arguments[@]}" | jq --raw-input --null-input --compact-output '[inputs | split(" ")[0]]')
          echo "suites=$suites" >> "$GITHUB_OUTPUT"

  # Each suite on a machine of its own.
  suite:
    needs: choose
    if: needs.choose.outputs.suites != '[]'
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.choose.outputs.suites) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: read }
    steps:
      # Tests build the releases from the history.
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false, fetch-depth: 0 }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, check-latest: true, package-manager-cache: false }
      - if: matrix.suite == 'services'
        uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with: { python-version: '3.15' }
      # The sandbox needs user namespaces, which Ubuntu restricts.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/full ${{ matrix.suite }}
