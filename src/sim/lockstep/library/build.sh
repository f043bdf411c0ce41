#!/bin/sh
# Makes the library for each architecture. Needs the compilers of .ci/compilers.yml. Their gcc would record its own folder
# as a library path, so this calls the linker itself.
set -eu
cd "$(dirname "$0")"
source=$(sha256sum lockstep.c | cut -d ' ' -f 1)
object=$(mktemp)
trap 'rm -f "$object"' EXIT
for pair in x64:x86_64 arm64:aarch64; do
  tools=${pair#*:}-conda-linux-gnu
  "$tools-gcc" -std=gnu23 -O2 -Wall -Wextra -Werror -DSOURCE="\"$source\"" \
    -fPIC -fvisibility=hidden -fno-stack-protector -fno-builtin -fno-asynchronous-unwind-tables -U_FORTIFY_SOURCE \
    -c -o "$object" lockstep.c
  "$tools-ld" -shared --eh-frame-hdr -z noexecstack -z noseparate-code -s -o "lockstep-${pair%:*}.so" "$object"
done
