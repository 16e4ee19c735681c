#!/usr/bin/env bash
# node.sh COMMAND...: starts a one-node Kubernetes, runs the command on the node, and removes the node again.
# The node has network, mount, PID and cgroup namespaces of its own and no route out. Run images.sh first.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
state=${ML_KUBERNETES_DIR:-${TMPDIR:-/tmp}/ml-kubernetes}
run=$state/run
node_ip=10.244.0.1
pod_range=10.244.0.0/24
service_range=10.96.0.0/24
export KUBECONFIG=$run/kubeconfig KUBECACHEDIR=$run/cache PATH=$PATH:$state/tools/bin:/usr/sbin:/sbin

# Outside the namespaces.
supervise() {
  [ -e "$state/images/product.tar" ] || { echo "run $here/images.sh first" >&2 && exit 2; }
  exec 9>"$state/lock"
  flock 9
  rm -rf "$run" && mkdir -p "$run"/{cni,log,lib,sysctl}
  local group
  groups=()
  trap remove_node EXIT
  if has_cgroup_v1; then create_v1_cgroups; else create_v2_cgroup; fi
  (
    for group in "${groups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
    exec unshare --cgroup "$0" --isolate "$@"
  ) &
  wait $!
}

has_cgroup_v1() { grep -qE '^[0-9]+:memory:' /proc/self/cgroup; }

# They lie below those of the caller, whose limits still apply.
create_v1_cgroups() {
  local controllers path group
  while IFS=: read -r _ controllers path; do
    controllers=${controllers#name=}
    group=/sys/fs/cgroup/${controllers:-unified}${path%/}
    [ -d "$group" ] || continue
    mkdir "$group/ml-node-$$"
    groups+=("$group/ml-node-$$")
    case $controllers in
      cpuset) for file in cpuset.cpus cpuset.mems; do cat "$group/$file" >"$group/ml-node-$$/$file"; done ;;
      # By default the whole node would get the CPU share of one process.
      cpu | cpu,*) echo 20480 >"$group/ml-node-$$/cpu.shares" ;;
    esac
  done </proc/self/cgroup
}

# It lies at the top, because in v2 a cgroup that has processes, as the caller's does, cannot delegate controllers.
create_v2_cgroup() {
  export ML_NODE_CGROUP=/sys/fs/cgroup/ml-node-$$
  echo '+cpu +cpuset +memory +pids' >/sys/fs/cgroup/cgroup.subtree_control ||
    { echo 'cannot enable the cgroup controllers; start a container with --privileged --cgroupns host' >&2 && exit 2; }
  mkdir -p "$ML_NODE_CGROUP/daemons"
  groups+=("$ML_NODE_CGROUP")
}

# In the cgroup namespace only. In v2, its root has to be empty before the pods can get controllers.
isolate() {
  if ! has_cgroup_v1; then
    echo $$ >"$ML_NODE_CGROUP/daemons/cgroup.procs"
    sed -E 's/\S+/+&/g' "$ML_NODE_CGROUP/cgroup.controllers" >"$ML_NODE_CGROUP/cgroup.subtree_control"
  fi
  exec unshare --ipc --mount --net --pid --uts --kill-child --mount-proc "$0" --inside "$@"
}

remove_node() {
  local group
  jobs -p | xargs --no-run-if-empty kill -KILL 2>/dev/null || true
  for group in "${groups[@]}"; do
    retry "removing $group" find "$group" -depth -type d -delete
  done
  rm -rf "${run:?}/lib"
}

# retry WHAT COMMAND...
retry() {
  local deadline=$((SECONDS + 300))
  until "${@:2}" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "timed out $1; the logs are in $run/log" >&2 && return 1; }
    sleep 0.5
  done
}

# Kubernetes writes to fixed paths and to kernel settings. None of that may reach the host.
mount_private_files() {
  mount -t tmpfs tmpfs /run
  mount --bind "$run/lib" /var/lib
  mount --bind "$run/log" /var/log
  mount --bind /dev/null /dev/kmsg
  mount -t sysfs -o ro sysfs /sys
  if has_cgroup_v1; then mount_v1_cgroups; else mount -t cgroup2 none /sys/fs/cgroup; fi
  local name setting
  for name in fs kernel vm; do mount --bind --read-only "/proc/sys/$name" "/proc/sys/$name"; done
  # The kubelet insists on these values, so it reads them from plain files.
  for setting in kernel.keys.root_maxbytes=25000000 kernel.keys.root_maxkeys=1000000 kernel.panic=10 \
    kernel.panic_on_oops=1 vm.overcommit_memory=1 vm.panic_on_oom=0; do
    name=${setting%=*}
    echo "${setting#*=}" >"$run/sysctl/$name"
    [ ! -e "/proc/sys/${name//.//}" ] || mount --bind "$run/sysctl/$name" "/proc/sys/${name//.//}"
  done
  mount --make-rshared /
}

mount_v1_cgroups() {
  local controllers name
  mount -t tmpfs tmpfs /sys/fs/cgroup
  while IFS=: read -r _ controllers _; do
    name=${controllers#name=}
    case $controllers in
      '') mount --mkdir -t cgroup2 none /sys/fs/cgroup/unified ;;
      name=*) mount --mkdir -t cgroup -o "none,$controllers" none "/sys/fs/cgroup/$name" ;;
      *) mount --mkdir -t cgroup -o "$controllers" none "/sys/fs/cgroup/$name" ;;
    esac
  done </proc/self/cgroup
}

create_network() {
  hostname node
  # Without a MAC address of its own, a bridge changes it as pods come and go.
  ip -batch - <<END
link set lo up
link add pods address 02:00:0a:f4:00:01 type bridge
address add $node_ip/24 dev pods
link set pods up
route add $service_range dev pods
END
  sysctl --quiet net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
}

write_configuration() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,tester,tester,system:masters" >tokens.csv
  openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=kubernetes -keyout key.pem -out certificate.pem \
    -addext "subjectAltName=IP:$node_ip,IP:10.96.0.1" 2>/dev/null
  kubectl config set-cluster node --server "https://$node_ip:6443" --certificate-authority certificate.pem
  kubectl config set-credentials tester --token "$token"
  kubectl config set-context node --cluster node --user tester
  kubectl config use-context node
  # Without CAP_SYS_RESOURCE, nothing may lower its OOM score or raise its limit of open files.
  cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.zfs"]
[plugins."io.containerd.grpc.v1.cri"]
disable_apparmor = true
restrict_oom_score_adj = true
sandbox_image = "pause:1"
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/lib/cni"
conf_dir = "$run/cni"
END
  cat >cni/pods.conf <<END
{
  "cniVersion": "0.4.0", "name": "pods", "type": "bridge", "bridge": "pods", "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "$pod_range", "routes": [{ "dst": "0.0.0.0/0" }] }
}
END
  cat >kubelet.yaml <<END
kind: KubeletConfiguration
apiVersion: kubelet.config.k8s.io/v1beta1
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [10.96.0.10]
# Not cluster.local, which no manifest may assume.
clusterDomain: cluster.test
resolvConf: /dev/null
failSwapOn: false
maxOpenFiles: $(ulimit -Hn)
oomScoreAdj: $(</proc/self/oom_score_adj)
volumePluginDir: /var/lib/volume-plugins
# A full disk of the host must neither evict pods nor remove images, which cannot be pulled again.
evictionHard: { memory.available: 10Mi }
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
END
}

daemon() { "$@" >"log/$1.log" 2>&1 & }

start_kubernetes() {
  daemon containerd --config containerd.toml
  daemon etcd --data-dir /run/etcd --heartbeat-interval 1000 --election-timeout 5000
  # conda-forge's etcd is too old for the watch cache.
  daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false --advertise-address $node_ip \
    --service-cluster-ip-range $service_range --kubelet-preferred-address-types InternalIP \
    --tls-cert-file certificate.pem --tls-private-key-file key.pem --token-auth-file tokens.csv \
    --service-account-issuer kubernetes --service-account-key-file key.pem --service-account-signing-key-file key.pem
  retry 'starting containerd' ctr version
  for archive in "$state"/images/*.tar; do ctr --namespace k8s.io images import "$archive" >/dev/null; done
  retry 'starting the API server' kubectl get --raw /readyz
  local controller=(--kubeconfig kubeconfig --leader-elect=false --secure-port 0)
  daemon kube-scheduler "${controller[@]}"
  daemon kube-controller-manager "${controller[@]}" --root-ca-file certificate.pem --service-account-private-key-file key.pem \
    --node-monitor-grace-period 10m --flex-volume-plugin-dir /var/lib/volume-plugins
  daemon kubelet --kubeconfig kubeconfig --config kubelet.yaml --node-ip $node_ip
  # The zeros keep kube-proxy from changing the host's connection tracking.
  daemon kube-proxy --kubeconfig kubeconfig --cluster-cidr $pod_range --oom-score-adj "$(</proc/self/oom_score_adj)" \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-close-wait 0 --conntrack-tcp-timeout-established 0
  retry 'applying the cluster DNS' kubectl apply --filename "$here/cluster-dns.yaml"
  retry 'starting the cluster DNS' kubectl --namespace kube-system rollout status deployment/coredns --timeout 10s
}

if [ "${1:-}" = --isolate ]; then
  isolate "${@:2}"
elif [ "${1:-}" != --inside ]; then
  supervise "$@"
else
  # This shell is process 1: when it ends, the kernel ends all other processes of the node.
  [ $$ -eq 1 ] || { echo '--inside is for this script itself' >&2 && exit 2; }
  mount_private_files
  create_network
  cd "$run"
  write_configuration >/dev/null
  start_kubernetes
  echo "Kubernetes is up after $SECONDS s; the logs are in $run/log"
  cd "$OLDPWD"
  "${@:2}"
fi
