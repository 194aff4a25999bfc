name: CI
on:
  push: { branches: [main] }
  pull_request:
  workflow_call:

permissions: {}

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false }
      - run: npm run check
      - run: npm run build

  # Each part of .ci/run on a machine of its own.
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { part: unit and end-to-end, run: npm test }
          - { part: simulator, run: 'npm run sim -- --seeds 100 --new 100 && npm run sim -- --teeth && npm run sim -- --orgs 2 --seeds 1000' }
          - { part: torture, run: 'npm run torture && npm run torture -- ingest && npm run torture -- sessions' }
          - part: host
            run: npm run rig:llama && sudo npm run rig:agents && sudo npm run rig:packages && sudo npm run test:host
          - { part: cluster, run: 'sudo npm run rig:editor && sudo npm run test:cluster' }
          - { part: tailnet, run: sudo npm run test:tailnet }
    name: test (${{ matrix.part }})
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false, fetch-depth: 0 }
      # Programs that are built once: Kubernetes, Headscale, Helm.
      - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        with:
          path: |
            ~/.cache/mindmesh
            ~/.cache/go-build
          key: built-${{ matrix.part }}-${{ hashFiles('scripts/**/go.sum') }}
      - run: .ci/install-packages
      - run: ${{ matrix.run }}
