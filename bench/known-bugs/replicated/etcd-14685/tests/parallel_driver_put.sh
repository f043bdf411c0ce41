#!/bin/sh
. "${0%/*}/helper_post.sh"
for _ in 1 2 3 4; do
  post $((CLEW_SEED % 3)) kv/put '{"key":"a2V5","value":"dmFsdWU="}' >/dev/null || exit 0
  sleep 0.1
done
