# First to staging; production follows once that is well and, if the environment says so, a person has agreed. Each environment
# needs the secrets KUBECONFIG and HELM_VALUES, a values.yaml for the chart: docs/releases.md.
name: Deploy
on:
  workflow_dispatch:
    inputs:
      version: { description: 'release, such as v0.7.0', required: true }

permissions: {}

jobs:
  staging:
    permissions: { contents: read }
    uses: ./.github/workflows/deploy-to.yml
    with: { environment: staging, version: '${{ inputs.version }}' }
    secrets: inherit

  production:
    needs: staging
    permissions: { contents: read }
    uses: ./.github/workflows/deploy-to.yml
    with: { environment: production, version: '${{ inputs.version }}' }
    secrets: inherit
