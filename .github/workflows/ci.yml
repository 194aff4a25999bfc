name: CI
on:
  push: { branches: [main] }
  pull_request:
  workflow_call:

permissions: {}

concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: read }
    steps:
      # Tests build the releases from the history.
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false, fetch-depth: 0 }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, check-latest: true, package-manager-cache: false }
      # The sandbox needs user namespaces, which Ubuntu restricts.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run

  # The two commands of the README.
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, check-latest: true, package-manager-cache: false }
      - name: npm start
        timeout-minutes: 10
        run: |
          npm start > >(tee demo.log) 2>&1 &
          demo=$!
          until grep -qs 'Press Ctrl-C to stop' demo.log; do
            kill -0 "$demo"
            sleep 1
          done
          npm run --silent mindmesh -- status --check
          kill "$demo"
      - run: npm test
