#!/usr/bin/env bash
# Packs this machine's programs as the images of the tests, in the folder $1. It needs neither Docker nor a registry.
# Each has the name that the examples use.
set -euo pipefail
mkdir -p "$1"
cd "$1"
rm -rf root

add_libraries() { # <file…>
  # A static program has none.
  { ldd "$@" 2>/dev/null | grep -o '[[:space:]]/[^ ]*' || true; } | sort -u | while read -r library; do
    # An image has no cache for its loader, which so looks only in the default folders.
    case $library in
      /lib* | /usr/lib*) install -D "$library" "root$library" ;;
      *) install -D "$library" "root/usr/lib/${library##*/}" ;;
    esac
  done
}

add_programs() { # <name…>
  local name path
  for name in "$@"; do
    path=$(realpath "$(command -v "$name")")
    install -D "$path" "root/bin/$name"
    add_libraries "$path"
  done
}

add_shell() {
  add_programs busybox
  for applet in $(busybox --list); do [ -e "root/bin/$applet" ] || ln -s busybox "root/bin/$applet"; done
}

pack() { # <file> <name> <entry point as JSON>
  install -d -m 1777 root/tmp root/var/tmp
  tar -C root -cf layer.tar .
  local digest
  digest=$(sha256sum <layer.tar | cut -d' ' -f1)
  cat >config.json <<END
{ "architecture": "amd64", "os": "linux", "config": { "Env": ["PATH=/bin:/usr/bin"], "Entrypoint": $3 },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$digest"] } }
END
  printf '[{ "Config": "config.json", "RepoTags": ["%s"], "Layers": ["layer.tar"] }]' "$2" >manifest.json
  tar -cf "$1.tar" manifest.json config.json layer.tar
  rm -r root layer.tar config.json manifest.json
}

add_programs busybox
pack pause localhost/pause:test '["busybox", "sleep", "2147483647"]'

# It has no shell, and the server is process 1, as in etcd's own image.
add_programs etcd
pack etcd quay.io/coreos/etcd:v3.5.21 '["etcd"]'

# The programs of packaging/agent/Dockerfile.
add_programs node nft perl
add_shell
install -D -m 644 /etc/protocols root/etc/protocols
pack agent localhost/clew-agent:test '["sh"]'

add_shell
tar -C / -c usr/bin/{patroni,python3,python3.11} usr/lib/{python3,python3.11,postgresql/15} usr/share/{postgresql/15,zoneinfo} |
  tar -C root -x
mapfile -t binaries < <(find /usr/lib/postgresql/15/bin /usr/lib/python3.11/lib-dynload /usr/lib/python3/dist-packages/{psycopg2,psutil,yaml} -type f \( -name '*.so' -o -perm -u+x \))
add_libraries /usr/bin/python3.11 "${binaries[@]}"
install -D -m 644 <(printf 'root:x:0:0::/root:/bin/sh\npatroni:x:5432:5432::/tmp:/bin/sh\n') root/etc/passwd
pack patroni docker.io/library/patroni:example '["patroni"]'
