# The same servers as a compose project with its own tests. IMAGE names an image with BusyBox.
x-member: &member
  image: ${IMAGE:-busybox}
  volumes: ['./env/bin:/opt/etcd:ro', /data]
  command: >
    sh -c 'exec /opt/etcd/etcd --name $$HOSTNAME --data-dir /data/etcd
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$$HOSTNAME:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$$HOSTNAME:2380
    --initial-cluster etcd0=http://etcd0:2380,etcd1=http://etcd1:2380,etcd2=http://etcd2:2380'
  healthcheck: { test: 'wget -qO- http://127.0.0.1:2379/health', interval: 1s, retries: 30 }

services:
  etcd0: { <<: *member, hostname: etcd0 }
  etcd1: { <<: *member, hostname: etcd1 }
  etcd2: { <<: *member, hostname: etcd2 }
  tests:
    image: ${IMAGE:-busybox}
    command: sleep infinity
    volumes: ['./tests:/opt/antithesis/test/v1/etcd:ro']
