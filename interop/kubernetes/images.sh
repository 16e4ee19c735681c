#!/usr/bin/env bash
# Installs the programs of a Kubernetes node and builds the images that it runs. Needs root on Debian 12, micromamba, Go,
# and the tarballs of `npm run pack`. No image registry is used.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
repository=$(realpath "$here/../..")
state=${ML_KUBERNETES_DIR:-${TMPDIR:-/tmp}/ml-kubernetes}
version=$(node --print "require(process.argv[1]).version" "$repository/package.json")
node_version=$(sed -nE 's/^FROM node:([0-9.]+)-.*/\1/p' "$repository/deploy/Dockerfile")

# Buildah's mounts end with this script.
[ "${1:-}" = --unshared ] || exec unshare --mount "$0" --unshared
compgen -G "$repository/packs/ml-server-*.tgz" >/dev/null || { echo 'run "npm run pack" first' >&2 && exit 2; }
mkdir -p "$state/images"
work=$(mktemp -d -p "$state")
trap 'rm -rf "$work"' EXIT

buildah() { command buildah --root "$state/storage" --runroot "$state/storage-run" --storage-driver overlay "$@"; }

# image NAME:TAG CONTEXT: builds the Dockerfile on standard input, and saves the image where node.sh imports it.
image() {
  local archive=$state/images/${1%:*}.tar
  cat >"$work/Dockerfile"
  buildah build --quiet --isolation chroot --pull-never --layers --format docker --file "$work/Dockerfile" --tag "$1" "$2" >/dev/null
  rm -f "$archive"
  buildah push --quiet "$1" "docker-archive:$archive:docker.io/library/$1"
  echo "built $1 after $SECONDS s"
}

install_programs() {
  local packages=(buildah catatonit containerd containernetworking-plugins iproute2 iptables mmdebstrap redis-server runc)
  if ! dpkg --status "${packages[@]}" >/dev/null 2>&1; then
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
  fi
  # 1.34 still supports cgroup v1. Debian's Prometheus cannot discover pods.
  [ -x "$state/tools/bin/prometheus" ] || micromamba create --yes --quiet --prefix "$state/tools" --channel conda-forge \
    kubernetes-server=1.34 kubernetes-client=1.34 etcd coredns prometheus
}

# Stands in for the official Node image: the same Debian release and major version of Node, from Debian and conda-forge.
node_image() {
  local name=node:$node_version-bookworm-slim
  buildah inspect --type image "$name" >/dev/null 2>&1 && return
  micromamba create --yes --quiet --prefix "$work/node" --channel conda-forge "nodejs=$node_version"
  mkdir "$work/base"
  local mirror
  # shellcheck disable=SC2016 # apt expands it
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Release: bookworm' 'Component: main' | sed -n 1p)
  [ -n "$mirror" ] || { echo "apt's sources have no mirror of Debian 12 (bookworm)" >&2 && exit 2; }
  mmdebstrap --quiet --variant=apt --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    bookworm "$work/base/debian.tar" "deb ${mirror%/} bookworm main"
  tar --create --file "$work/base/node.tar" --directory "$work/node" --exclude='*.a' --exclude=node_modules bin/node lib
  image "$name" "$work/base" <<END
FROM scratch
ADD debian.tar /
ADD node.tar /usr/local/
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
END
  buildah tag "$name" "node:$node_version-slim"
  rm "$state/images/node.tar"
}

system_images() {
  [ -e "$state/images/coredns.tar" ] && return
  mkdir "$work/system"
  cp --dereference /usr/bin/catatonit "$state/tools/bin/coredns" "$work/system"
  printf 'FROM scratch\nCOPY catatonit /\nUSER 65535\nENTRYPOINT ["/catatonit", "-P"]\n' | image pause:1 "$work/system"
  printf 'FROM scratch\nCOPY coredns /\nENTRYPOINT ["/coredns"]\n' | image coredns:1 "$work/system"
}

# The scope is not ours on npm, so its lookups go to a closed port.
npm_install() { npm install --silent --prefer-offline --no-audit --no-fund --@ml:registry=http://127.0.0.1:9/ "$@"; }

# example_image NAME FOLDER: bundles an example, with the tarballs in place of the workspace's packages.
example_image() (
  mkdir "$work/$1" && cd "$work/$1"
  cp -r "$repository/examples/$2"/{src,package.json} .
  npm pkg delete dependencies.@ml/{cluster,kv,ring} devDependencies.@types/node
  npm_install "$repository"/packs/ml-{cluster,kv,ring}-*.tgz
  npm run --silent bundle -- --log-level=warning
  image "$1:1" dist <"$repository/examples/$2/deploy/Dockerfile"
)

# The stage that builds from source takes minutes, and dockerfile.interop.ts runs it. Here the tarballs take its place.
server_image() (
  mkdir -p "$work/server/bin" && cd "$work/server"
  echo '{}' >package.json
  npm_install "$repository"/packs/ml-server-*.tgz
  ln -s ../node_modules/.bin/ml-server bin/ml-server
  awk '/^FROM / { keep = / AS (base|server)$/ } keep' "$repository/deploy/Dockerfile" |
    sed 's#^COPY --from=build /out/server#COPY .#' | image "ml-server:$version" .
)

product_image() {
  mkdir "$work/product"
  (cd "$here/../go" && go build -trimpath -ldflags=-s -o "$work/product/peer" ./cmd/peer)
  printf 'FROM node:%s-slim\nCOPY peer /usr/local/bin/\nUSER 1000\nCMD ["node"]\n' "$node_version" | image product:1 "$work/product"
}

install_programs
node_image
system_images
example_image shop service
example_image consumer redis-streams
server_image
product_image
buildah rmi --prune >/dev/null
