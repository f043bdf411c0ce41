# One etcd whose pods get new names, and share their processes with a sidecar. The operator does nothing.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: single }
spec:
  selector: { matchLabels: { app: single } }
  template:
    metadata: { labels: { app: single } }
    spec:
      shareProcessNamespace: true
      containers:
        - name: sidecar
          image: AGENT_IMAGE
          command: [sh, -c, 'trap exit TERM; sleep 100000 & wait']
        - name: etcd
          image: quay.io/coreos/etcd:v3.5.21
          command:
            - etcd
            - --data-dir=/data/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://localhost:2379
          volumeMounts: [{ name: data, mountPath: /data }, { name: scratch, mountPath: /scratch }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }, { name: scratch, emptyDir: {} }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: operator }
spec:
  selector: { matchLabels: { app: operator } }
  template:
    metadata: { labels: { app: operator } }
    spec:
      containers:
        - name: operator
          image: AGENT_IMAGE
          command: [sh, -c, 'echo the operator has started; trap exit TERM; sleep 100000 & wait']
