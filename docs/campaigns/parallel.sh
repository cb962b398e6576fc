#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs a soak in shards with GNU parallel, and merges them. Run it again to resume it.
#   parallel.sh SHARDS OUT [OPTION...]        parallel.sh 8 night --simulate --seeds 100000
# PARALLEL='--sshlogin a,b --workdir .' spreads the shards over machines that share this folder.
set -u
squall=${SQUALL:-squall}
shards=$1
out=$2
shift 2
seq "$shards" | parallel --quote \
  "$squall" soak --shard "{}/$shards" --jobs 1 --resume --keep-going --out "$out" "$@"
exec "$squall" merge "$out"
