#!/usr/bin/env bash
# The first process in the namespaces of run.sh. It isolates itself, and then starts the parts of Kubernetes.
set -eu
here=$(dirname "$(realpath "$0")")
address=192.168.77.1
pods=10.77.0.0/24
services=10.78.0.0/24
cd "$STATE"
rm -rf var tmp etcd pki ready
mkdir -p var/{lib/kubelet,lib/volumes,log} tmp pki logs cni settings
# shellcheck source=test/slow/kubernetes/cluster/isolate.sh
source "$here/isolate.sh"
isolate "$address"
ip route add "$services" dev eth0

openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=node -addext "subjectAltName=IP:$address,IP:${services%.*}.1" \
  -keyout pki/key.pem -out pki/cert.pem 2>/dev/null
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >pki/tokens.csv
cat >admin.kubeconfig <<END
apiVersion: v1
kind: Config
current-context: test
clusters: [{ name: test, cluster: { server: 'https://$address:6443', certificate-authority: $STATE/pki/cert.pem } }]
users: [{ name: admin, user: { token: '$token' } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
END
export KUBECONFIG=$STATE/admin.kubeconfig

# Each pod has a link of its own to the node, as in kind.
cat >cni/pods.conflist <<END
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [{ "type": "ptp",
  "ipam": { "type": "host-local", "ranges": [[{ "subnet": "$pods" }]], "routes": [{ "dst": "0.0.0.0/0" }] } }] }
END
cat >containerd.toml <<END
version = 2
root = "$STATE/var/lib/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:test"
  restrict_oom_score_adj = true
  disable_apparmor = true
  disable_hugetlb_controller = true
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "/usr/lib/cni"
  conf_dir = "$STATE/cni"
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
protectKernelDefaults: true
failCgroupV1: false
cgroupsPerQOS: false
enforceNodeAllocatable: []
oomScoreAdj: $(cat /proc/self/oom_score_adj)
maxOpenFiles: $(ulimit -Hn)
evictionHard: { nodefs.available: '0%', imagefs.available: '0%', nodefs.inodesFree: '0%' }
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
makeIPTablesUtilChains: false
volumePluginDir: /var/lib/kubelet/volume-plugins
resolvConf: ''
clusterDNS: [$address]
clusterDomain: cluster.local
END
# With these zeros it leaves the kernel's table of connections alone.
cat >kube-proxy.yaml <<END
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: { kubeconfig: $KUBECONFIG }
mode: nftables
clusterCIDR: $pods
oomScoreAdj: $(cat /proc/self/oom_score_adj)
conntrack: { maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s }
END

start() { # <command…>
  "$@" >"logs/$(basename "$1")" 2>&1 &
}
start containerd --config containerd.toml
start etcd --data-dir etcd --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 \
  --listen-peer-urls http://127.0.0.1:12380
start kube-apiserver --etcd-servers http://127.0.0.1:12379 --advertise-address $address --bind-address $address \
  --tls-cert-file pki/cert.pem --tls-private-key-file pki/key.pem --token-auth-file pki/tokens.csv --authorization-mode RBAC \
  --service-account-key-file pki/key.pem --service-account-signing-key-file pki/key.pem --service-account-issuer test \
  --service-cluster-ip-range $services --kubelet-preferred-address-types InternalIP
until ctr version >/dev/null 2>&1; do sleep 0.5; done
for image in images/*.tar; do ctr -n k8s.io images import "$image" >/dev/null; done
until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 1; done

start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file pki/cert.pem \
  --service-account-private-key-file pki/key.pem --flex-volume-plugin-dir /var/lib/kubelet/volume-plugins
start kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
# The kubelet demands a memory controller. It alone sees one, which it can't change.
# shellcheck disable=SC2016 # for another shell
unshare --mount --propagation unchanged sh -ec '
  umount -R /sys/fs/cgroup
  mount -t tmpfs none /sys/fs/cgroup
  for controller in $CONTROLLERS memory; do
    mkdir /sys/fs/cgroup/$controller
    mount -t cgroup -o $controller cgroup /sys/fs/cgroup/$controller
    mount -o remount,bind,ro /sys/fs/cgroup/$controller
  done
  exec kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip "$0"' $address >logs/kubelet 2>&1 &
start node "$here/dns.ts" $address
until kubectl wait --for condition=Ready node/node --timeout 60s >/dev/null 2>&1; do sleep 1; done
start kube-proxy --config kube-proxy.yaml

# Nothing provisions volumes here, so claims take these.
for i in $(seq 30); do
  install -d -m 777 "/var/lib/volumes/$i"
  cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: volume-$i }
spec: { accessModes: [ReadWriteOnce], capacity: { storage: 1Gi }, hostPath: { path: /var/lib/volumes/$i } }
END
done | kubectl create -f - >/dev/null
touch ready
wait
