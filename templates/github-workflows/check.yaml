# Checks configuration and policy of each change. Set the variable MINDMESH_IMAGE to the image in your registry.
name: Check
on:
  pull_request:
  push: { branches: [main] }
permissions: { contents: read }
jobs:
  folder:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with: { persist-credentials: false }
      - run: docker run --rm -v "$PWD:/folder:ro" -w /folder "$IMAGE" config validate --config agent.example.yaml
        env: { IMAGE: "${{ vars.MINDMESH_IMAGE }}" }
      - run: docker run --rm -v "$PWD:/folder:ro" -w /folder "$IMAGE" policy test --file orgs.yaml
        env: { IMAGE: "${{ vars.MINDMESH_IMAGE }}" }
