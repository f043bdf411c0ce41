#!/bin/sh
. "${0%/*}/helper_post.sh"
post $((CLEW_SEED % 3)) maintenance/defragment '{}' >/dev/null || true
