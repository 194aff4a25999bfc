name: Full
on:
  schedule: [{ cron: '17 2 * * *' }]
  workflow_dispatch:
  workflow_call:

permissions: {}

jobs:
  # Each suite of .ci/full on a machine of its own.
  suite:
    strategy:
      fail-fast: false
      matrix:
        suite:
          - slow
          - host
          - gitea
          - developer
          - agents
          - services
          - packages
          - newcomer
          - recipes
          - releases
          - year
          - bench
          - cluster
          - installers
          - two-clusters
          - outages
          - tailnet
          - torture
          - simulator
          - fuzz
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: read }
    steps:
      # Tests build the releases from the history.
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false, fetch-depth: 0 }
      # The sandbox needs user namespaces, which Ubuntu restricts.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/full ${{ matrix.suite }}
