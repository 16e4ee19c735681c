#!/usr/bin/env bash
# isolated.sh COMMAND...: runs a command as on a machine of its own, where all ports are free. It has a loopback and one
# private address, but no route out. Needs root on Linux.
set -euo pipefail
[ "${1:-}" = --unshared ] || exec unshare --net --mount "$0" --unshared "$@"
shift

# `ip netns` keeps its names in these folders. If they were shared, two commands would delete each other's namespaces.
for folder in /run/netns /etc/netns; do
  mkdir -p "$folder"
  mount -t tmpfs tmpfs "$folder"
done
ip link set lo up
ip link add eth0 type veth peer name switch0
ip address add 10.75.0.2/24 dev eth0
ip link set switch0 up
ip link set eth0 up
# Nothing outside can be reached, and each Node process would spend 0.1 s of CPU time on loading these certificates.
unset NODE_EXTRA_CA_CERTS
exec "$@"
