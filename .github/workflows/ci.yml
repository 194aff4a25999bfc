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
            run: npm run rig:llama && sudo npm run rig:agents && sudo npm run rig:packages && sudo npm run rig:collector && sudo npm run test:host
          - { part: cluster, run: 'sudo npm run rig:editor && sudo npm run test:cluster' }
          - { part: tailnet, run: sudo npm run test:tailnet }
    name: test (${{ matrix.part }})
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false, fetch-depth: 0 }
      # Programs that are built once: Kubernetes, Headscale, Helm, the editor. Builds under sudo keep them in root's
      # home, which the action can neither read nor write, so they are moved there and back.
      - if: contains(matrix.run, 'sudo')
        uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/built
          key: programs-${{ matrix.part }}-${{ hashFiles('scripts/*/programs/**', 'scripts/editor/install.ts') }}
      - if: contains(matrix.run, 'sudo')
        name: give the cached programs to root
        run: |
          mkdir -p ~/built
          sudo chown -R root: ~/built
          sudo mkdir -p /root/.cache
          sudo mv -T ~/built /root/.cache/mindmesh
      - run: .ci/install-packages
      # `npm test` installs its own packages, and has to do without those of bench/.
      - if: matrix.run != 'npm test'
        run: npm run setup
      # The sandbox needs user namespaces, which Ubuntu restricts.
      - if: matrix.part == 'host'
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: ${{ matrix.run }}
      - if: contains(matrix.run, 'sudo')
        name: collect root's programs for the cache
        run: |
          mkdir ~/built
          sudo find /root/.cache/mindmesh -maxdepth 1 \( -name '*-programs-*' -o -name 'editor-*' \) -exec mv -t ~/built {} +
          sudo chown -R "$USER:" ~/built
