name: Deploy to one environment
on:
  workflow_call:
    inputs:
      environment: { type: string, required: true }
      version: { type: string, required: true }

permissions: {}

# Naming the shell turns on pipefail.
defaults: { run: { shell: bash } }

jobs:
  deploy:
    environment: ${{ inputs.environment }}
    concurrency: deploy-${{ inputs.environment }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions: { contents: read }
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      VERSION: ${{ inputs.version }}
      KUBECONFIG: ${{ github.workspace }}/kubeconfig
    steps:
      - run: gh release download "$VERSION" --pattern 'mindmesh-chart-*.tgz'
      # Never from a variable: the runner prints each step's script and environment, and masks only secrets.
      - id: secrets
        name: write the secrets to files
        env:
          CONFIG: ${{ secrets.KUBECONFIG }}
          VALUES: ${{ secrets.HELM_VALUES }}
          ENVIRONMENT: ${{ inputs.environment }}
        run: |
          if [ -z "$CONFIG" ]; then
            echo "::error::The secret KUBECONFIG is missing: gh secret set KUBECONFIG --env $ENVIRONMENT < kubeconfig"
            exit 1
          fi
          if [ -z "$VALUES" ]; then
            echo "::error::The secret HELM_VALUES is missing: gh secret set HELM_VALUES --env $ENVIRONMENT < values.yaml"
            echo "A variable of that name is not read, because this log would show it. To move it (docs/releases.md):"
            echo "gh variable get HELM_VALUES --env $ENVIRONMENT | gh secret set HELM_VALUES --env $ENVIRONMENT"
            exit 1
          fi
          umask 077
          printf '%s' "$CONFIG" > kubeconfig
          printf '%s' "$VALUES" > values.yaml
      # The runner masks whole lines of a secret, but an error of Helm may quote one value. Short ones are common words.
      - name: mask each value
        run: |
          yq '.. | select(tag == "!!str")' values.yaml | sed -nE '/.{12}/ { s/%/%25/g; s/^/::add-mask::/p }'
      - name: upgrade, and roll back if a node does not become ready
        run: |
          case $(helm version --short) in
            v3.*) rollback=--atomic ;;
            *) rollback=--rollback-on-failure ;;
          esac
          helm upgrade --install mindmesh mindmesh-chart-*.tgz --values values.yaml "$rollback" --timeout 10m
      # The values of the release choose the namespace.
      - name: ask the mesh for its status
        run: |
          service='select(.kind == "Service" and .metadata.name == "mindos-orchestrator")'
          namespace=$(helm get manifest mindmesh | yq --no-doc --exit-status "$service | .metadata.namespace")
          kubectl exec --namespace "$namespace" service/mindos-orchestrator -- mindmesh status
