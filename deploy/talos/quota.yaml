# Limits all coding agents together. A run that does not fit waits, and its status says so.
apiVersion: v1
kind: ResourceQuota
metadata: { name: runs, namespace: claude-jobs }
spec:
  hard:
    pods: 20
    requests.cpu: 20
    requests.memory: 40Gi
    limits.cpu: 40
    limits.memory: 80Gi
    requests.storage: 1Ti
---
# Shares by trust level of the author of the event. Owners may use everything. Less trusted people cannot use up the
# capacity of others.
apiVersion: v1
kind: ResourceQuota
metadata: { name: runs-member, namespace: claude-jobs }
spec:
  hard: { pods: 15, requests.cpu: 15, requests.memory: 30Gi, limits.cpu: 30, limits.memory: 60Gi }
  scopeSelector: { matchExpressions: [{ scopeName: PriorityClass, operator: In, values: [mindmesh-run-member] }] }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: runs-collaborator, namespace: claude-jobs }
spec:
  hard: { pods: 10, requests.cpu: 10, requests.memory: 20Gi, limits.cpu: 20, limits.memory: 40Gi }
  scopeSelector: { matchExpressions: [{ scopeName: PriorityClass, operator: In, values: [mindmesh-run-collaborator] }] }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: runs-bot, namespace: claude-jobs }
spec:
  hard: { pods: 5, requests.cpu: 5, requests.memory: 10Gi, limits.cpu: 10, limits.memory: 20Gi }
  scopeSelector: { matchExpressions: [{ scopeName: PriorityClass, operator: In, values: [mindmesh-run-bot] }] }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: runs-stranger, namespace: claude-jobs }
spec:
  hard: { pods: 3, requests.cpu: 3, requests.memory: 6Gi, limits.cpu: 6, limits.memory: 12Gi }
  scopeSelector: { matchExpressions: [{ scopeName: PriorityClass, operator: In, values: [mindmesh-run-stranger] }] }
