name: Release
on:
  push: { tags: ['v*'] }
  # A dry run: it tests, builds and scans everything, and publishes nothing.
  workflow_dispatch:

permissions: {}

jobs:
  test:
    permissions: { contents: read }
    uses: ./.github/workflows/ci.yml

  full:
    permissions: { contents: read }
    uses: ./.github/workflows/full.yml
    with: { suites: --release }

  images:
    needs: [test, full, packages]
    permissions: { contents: read, packages: write }
    uses: ./.github/workflows/images.yml

  packages:
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, for: '--for linux-x64 --for linux-arm64' }
          - { runner: macos-15, for: --for darwin-arm64 }
          - { runner: macos-15-intel, for: --for darwin-x64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, check-latest: true, package-manager-cache: false }
      - name: check that the tag names the version of the packages
        run: |
          version=$(node -p 'require("./package.json").version')
          if [ "$GITHUB_REF_TYPE" = tag ] && [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has the version $version. Change one of them."
            exit 1
          fi
          echo "IMAGE=ghcr.io/$GITHUB_REPOSITORY:v$version" >> "$GITHUB_ENV"
      - if: runner.os == 'Linux'
        run: sudo apt-get install --yes binutils-aarch64-linux-gnu
      # Archives are made with options of GNU tar.
      - if: runner.os == 'macOS'
        run: brew install gnu-tar && echo "$(brew --prefix gnu-tar)/libexec/gnubin" >> "$GITHUB_PATH"
      - env: { FOR: '${{ matrix.for }}', NODEJS_ORG_MIRROR: 'https://nodejs.org/dist' }
        # The bash of macOS is too old to lower a variable's case itself.
        run: |
          # shellcheck disable=SC2086 # several options
          npm run package -- $FOR --image "$(tr '[:upper:]' '[:lower:]' <<< "$IMAGE")"
        shell: bash
      - name: start the program for this machine
        run: |
          programs=(release/mindmesh-*-"$(node -p 'process.platform + "-" + process.arch')")
          "${programs[0]}" version
      - if: runner.os == 'Linux'
        run: npm pack --pack-destination release
      # Artifacts are unpacked into one folder at the same time, so only one may bring the files that all have.
      - if: runner.os == 'macOS'
        run: find release -type f ! -name 'mindmesh-*-darwin-*' -delete
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: { name: 'packages-${{ matrix.runner }}', path: release, retention-days: 1 }

  # The chart names the images, so they come first.
  chart:
    needs: [packages, images]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { packages: write }
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { name: packages-ubuntu-24.04 }
      # Helm appends the chart's name, so without charts/ it would push into the repository of the image.
      - id: push
        name: push the chart
        if: github.event_name == 'push'
        env: { REGISTRY: ghcr.io, TOKEN: '${{ github.token }}' }
        run: |
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          helm push "mindmesh-chart-${GITHUB_REF_NAME#v}.tgz" "oci://$REGISTRY/${GITHUB_REPOSITORY_OWNER,,}/charts"

  publish:
    needs: [test, full, packages, images, chart]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { contents: write }
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { pattern: 'packages-*', path: release, merge-multiple: true }
      - run: rm -f SHA256SUMS && sha256sum mindmesh* install.yaml > SHA256SUMS
        working-directory: release
      - name: a release with notes from the merged pull requests
        if: github.event_name == 'push'
        env: { GH_TOKEN: '${{ github.token }}', GH_REPO: '${{ github.repository }}', TAG: '${{ github.ref_name }}' }
        run: gh release create "$TAG" --verify-tag --generate-notes release/*
