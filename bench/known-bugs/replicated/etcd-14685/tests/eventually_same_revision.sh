#!/bin/sh
. "${0%/*}/helper_post.sh"
for _ in $(seq 15); do
  set -- $(for member in 0 1 2; do post $member kv/range '{"key":"a2V5"}' | grep -o '"revision":"[0-9]*"'; done)
  [ $# = 3 ] && [ "$1" = "$2" ] && [ "$2" = "$3" ] && exit 0
  sleep 2
done
echo "the members report $*"
exit 1
