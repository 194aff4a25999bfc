name: Images
on:
  push: { branches: [main] }
  pull_request:
  # For tags and dry runs, by release.yml.
  workflow_call:

permissions: {}

env:
  REPOSITORY: ghcr.io/${{ github.repository }}
  # The agents' image contains software whose terms the owner has to check first.
  WITH_AGENT: ${{ vars.PUBLISH_AGENT_IMAGE == 'true' }}

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        # A finding in an image that is not published must not stop a release or a pull request.
        image: ${{ fromJSON(vars.PUBLISH_AGENT_IMAGE == 'true' && '["daemon", "agent"]' || '["daemon"]') }}
        arch: [amd64, arm64]
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26, check-latest: true, package-manager-cache: false }
      # Images are made of the runner's packages, which lack the security updates of the last days.
      - run: sudo apt-get update && sudo DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get upgrade --yes
      - run: npm ci
      - run: npm run image -- ${{ matrix.image }} --out image.tar
        env: { NODEJS_ORG_MIRROR: 'https://nodejs.org/dist' }
      # Known holes for which there is a corrected version.
      - uses: aquasecurity/trivy-action@ed142fd0673e97e23eac54620cfb913e5ce36c25 # v0.36.0
        with: { input: image.tar, severity: 'HIGH,CRITICAL', ignore-unfixed: true, exit-code: '1' }
      - if: github.event_name != 'pull_request'
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: { name: 'image-${{ matrix.image }}-${{ matrix.arch }}', path: image.tar, retention-days: 1 }

  # One name for both architectures. Images of pull requests and dry runs are built and scanned, but not published.
  publish:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { packages: write }
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { pattern: 'image-*' }
      # skopeo reads Docker's credentials too.
      - env: { TOKEN: '${{ github.token }}' }
        run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
      - name: push each architecture, then the tags that lead to both
        run: |
          tags=(latest "main-${GITHUB_SHA::7}")
          # The chart gives an image without a tag its own version, which has no "v".
          if [ "$GITHUB_REF_TYPE" = tag ]; then tags=("$GITHUB_REF_NAME" "${GITHUB_REF_NAME#v}"); fi
          publish() {
            local image=$1 repository=$2 parts=()
            for arch in amd64 arm64; do
              skopeo copy --retry-times 2 "docker-archive:image-$image-$arch/image.tar" "docker://$repository:$GITHUB_SHA-$arch"
              parts+=("$repository:$GITHUB_SHA-$arch")
            done
            for tag in "${tags[@]}"; do
              docker buildx imagetools create --tag "$repository:$tag" "${parts[@]}"
            done
          }
          # Agents first: whoever finds a tag of the nodes' image derives theirs from it.
          if [ "$WITH_AGENT" = true ]; then publish agent "${REPOSITORY,,}-agent"; fi
          publish daemon "${REPOSITORY,,}"
