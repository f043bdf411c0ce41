# One etcd that nothing would bring back, with its data in an emptyDir.
apiVersion: v1
kind: Pod
metadata: { name: never, labels: { app: never } }
spec:
  restartPolicy: Never
  containers:
    - name: etcd
      image: quay.io/coreos/etcd:v3.5.21
      command:
        - etcd
        - --data-dir=/data/etcd
        - --listen-client-urls=http://0.0.0.0:2379
        - --advertise-client-urls=http://localhost:2379
      volumeMounts: [{ name: data, mountPath: /data }]
  volumes: [{ name: data, emptyDir: {} }]
