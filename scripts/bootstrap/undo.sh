#!/usr/bin/env bash
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
owner='{{owner}}' jobs='{{jobs}}'

if [ $# -gt 0 ]; then
  echo "usage: undo.sh

Deletes the objects that are listed in installed.log and have the label $owner from the cluster:
the nodes, all their data, and their runs. This directory and its keys are kept."
  [[ $1 =~ ^(-h|--help)$ ]] && exit
  exit 2
fi
[ -s installed.log ] || { echo 'installed.log lists nothing, so nothing was removed. bootstrap-org.sh writes it again.'; exit; }

# Lines like "secret/github -n NAMESPACE". The label distinguishes our objects from others of the same name.
listed=$(tr -d '\r' <installed.log | sed -n 's/^[^ ]* installed //p' | sort -u)
ours=''
for kind in $(cut -d/ -f1 <<<"$listed" | sort -u); do
  line="{{range .items}}$kind/{{.metadata.name}}{{with .metadata.namespace}} -n {{.}}{{end}}{{println}}{{end}}"
  if found=$(kubectl get "$kind" --all-namespaces --selector "$owner" --output go-template="$line" 2>&1); then
    ours+=$(grep -Fx "$listed" <<<"$found" || :)$'\n'
  elif [[ $found != *"doesn't have a resource type"* ]]; then
    echo "$found" >&2
    exit 1
  fi
done
[[ $ours = */* ]] || { echo 'None of the objects in installed.log exist in this cluster, so nothing was removed.'; exit; }

# remove GREP-ARGUMENTS...: deletes our matching objects, with one call per namespace
remove() {
  { grep "$@" <<<"$ours" || :; } |
    awk 'NF { names[$2 " " $3] = names[$2 " " $3] " " $1 } END { for (place in names) print place, names[place] }' |
    while read -r -a arguments; do kubectl delete "${arguments[@]}" --ignore-not-found --timeout=5m; done
}

remove -E '^(deployment|statefulset)\.'

# Objects that the nodes created. An unfinished run has a finalizer, and no orchestrator is left to remove it.
for namespace in $(sed -n 's|^serviceaccount/mindmesh -n ||p' <<<"$ours"); do
  nodes=$(sed -nE "s#^(deployment|statefulset)\.apps/(.*) -n $namespace\$#\2#p" <<<"$listed" | paste -sd '|' -)
  left=$(kubectl get pods,pvc -n "$namespace" --selector app.kubernetes.io/part-of=mindmesh --output name)
  # shellcheck disable=SC2086 # several names
  if left=$(grep -E "/(data-)?($nodes)-" <<<"$left"); then kubectl delete $left -n "$namespace" --ignore-not-found --timeout=5m; fi
done
if grep -q "^rolebinding.*/mindmesh-launcher -n $jobs\$" <<<"$ours"; then
  for run in $(kubectl get docsruns,coderuns -n "$jobs" --output name); do
    kubectl patch "$run" -n "$jobs" --type=merge --patch '{"metadata":{"finalizers":null}}' >/dev/null
    kubectl delete "$run" -n "$jobs" --ignore-not-found
  done
  kubectl delete lease/mindmesh-runs -n "$jobs" --ignore-not-found
  kubectl delete jobs,pvc -n "$jobs" --selector app.kubernetes.io/managed-by=mindmesh \
    --cascade=foreground --ignore-not-found --timeout=5m
fi

remove -vE '^(deployment\.|statefulset\.|namespace/)'

for namespace in $(sed -n 's/.* -n //p' <<<"$ours" | sort -u); do
  grep -qx "namespace/$namespace" <<<"$ours" || echo "The namespace $namespace was kept, because it may have existed before."
done

# Deleting a namespace would also delete other people's objects in it.
kinds=$({ kubectl api-resources --namespaced --verbs=list,delete --output name || :; } |
  grep -vE '^(events|endpoints|endpointslices|leases|controllerrevisions|replicasets)(\.|$)' | paste -sd, -)
empty=()
for namespace in $(sed -n 's|^namespace/||p' <<<"$ours"); do
  left=$(kubectl get "$kinds" -n "$namespace" --output name)
  if left=$(grep -vxE 'serviceaccount/default|configmap/kube-root-ca.crt|' <<<"$left"); then
    echo "The namespace $namespace was kept, because it has objects that are not in installed.log: ${left//$'\n'/, }"
  else
    empty+=("$namespace")
  fi
done
[ "${#empty[@]}" = 0 ] || kubectl delete namespace "${empty[@]}" --timeout=5m
