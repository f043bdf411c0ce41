#!/bin/sh
# Builds the stub and the addon. Needs the compilers of .ci/compilers.yml. Their gcc would record its own folder as a
# library path, so this calls the linker itself.
set -eu
cd "$(dirname "$0")"
tools=x86_64-conda-linux-gnu
object=$(mktemp)
trap 'rm -f "$object"' EXIT
compile() {
  source=$(sha256sum "$1" | cut -d ' ' -f 1)
  $tools-gcc -std=gnu23 -O2 -Wall -Wextra -Werror -DSOURCE="\"$source\"" \
    -fno-stack-protector -fcf-protection=none -U_FORTIFY_SOURCE -c -o "$object" "$@"
}
compile stub.c -fPIE -ffunction-sections -fno-builtin -fno-asynchronous-unwind-tables -mgeneral-regs-only
$tools-ld -static -T stub.ld --no-relax -z noexecstack -s -o "${1:-stub-x64}" "$object"
compile addon.c -fPIC -Wno-unused-parameter
$tools-ld -shared --eh-frame-hdr -z nodelete -z now -z noexecstack -s -o addon-x64.so "$object"
