# PostgreSQL under Patroni, for patroni.ts. Patroni keeps its lease in the endpoints of the Service `patroni`, which
# therefore leads to the primary. Build the image from patroni.Dockerfile.
apiVersion: v1
kind: ServiceAccount
metadata: { name: patroni }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: patroni }
rules:
  - { apiGroups: [''], resources: [endpoints], verbs: [get, list, watch, create, patch, update, delete] }
  - { apiGroups: [''], resources: [pods], verbs: [get, list, watch, patch, update] }
  - { apiGroups: [''], resources: [services], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: patroni }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni }
subjects: [{ kind: ServiceAccount, name: patroni }]
---
apiVersion: v1
kind: Service
metadata: { name: patroni, labels: { app: patroni, cluster-name: patroni } }
spec:
  ports: [{ name: postgresql, port: 5432 }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: patroni }
data:
  patroni.yml: |
    scope: patroni
    kubernetes:
      labels: { app: patroni }
      use_endpoints: true
      ports: [{ name: postgresql, port: 5432 }]
    restapi: { listen: '0.0.0.0:8008' }
    bootstrap:
      initdb: [no-locale, data-checksums, encoding: UTF8, wal-segsize: '1']
      dcs:
        ttl: 20
        loop_wait: 2
        retry_timeout: 5
        postgresql: { use_pg_rewind: true }
    postgresql:
      listen: '0.0.0.0:5432'
      bin_dir: /usr/lib/postgresql/15/bin
      data_dir: /data/postgres
      pgpass: /tmp/pgpass
      authentication: { superuser: { username: postgres }, replication: { username: replicator } }
      # Only for a test: anybody may connect.
      pg_hba: [host all all all trust, host replication all all trust]
      # A fault may interrupt pg_rewind. Without this, the standby then waits for an administrator.
      remove_data_directory_on_rewind_failure: true
      basebackup: { checkpoint: fast }
      parameters: { unix_socket_directories: '', shared_buffers: 16MB }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: patroni }
spec:
  serviceName: patroni
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: patroni } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  template:
    metadata: { labels: { app: patroni, cluster-name: patroni } }
    spec:
      serviceAccountName: patroni
      securityContext: { runAsUser: 5432, runAsGroup: 5432, fsGroup: 5432, fsGroupChangePolicy: OnRootMismatch }
      containers:
        - name: patroni
          image: patroni:example
          command: [patroni, /etc/patroni/patroni.yml]
          env:
            - { name: PATRONI_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: PATRONI_KUBERNETES_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: PATRONI_KUBERNETES_POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: '$(PATRONI_KUBERNETES_POD_IP):5432' }
            - { name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: '$(PATRONI_KUBERNETES_POD_IP):8008' }
          readinessProbe: { httpGet: { path: /readiness, port: 8008 }, periodSeconds: 2 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: configuration, mountPath: /etc/patroni }
      volumes: [{ name: configuration, configMap: { name: patroni } }]
