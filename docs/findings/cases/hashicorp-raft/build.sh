#!/bin/sh
# Builds the service of bench/known-bugs with the versions of go.mod. Its definition is then target/system.clew.mjs.
set -eu
cd "$(dirname "$0")"
common=../../../../bench/known-bugs/common
mkdir -p target
cp "$common"/hashicorp-raft/* "$common"/http-words/* target
cp go.mod go.sum target
CGO_ENABLED=0 go build -C target -o env/bin/ .
