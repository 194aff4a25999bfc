apiVersion: apps/v1
kind: Deployment
metadata: { name: general-purpose-general }
spec:
  replicas: 1
  selector: { matchLabels: { type: generals } }
  template:
    metadata: { labels: { type: generals } }
    spec:
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { type: generals } }
      containers:
        - name: mindmesh
          # Without these, a node offers the generals of its configuration: by default all.
          env: [{ name: GENERAL_TYPE, $patch: delete }, { name: SPECIALIZATION, $patch: delete }]
          resources: { requests: { cpu: 200m, memory: 384Mi }, limits: { cpu: '2', memory: 2Gi } }
