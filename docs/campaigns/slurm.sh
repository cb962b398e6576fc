#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs a soak as a Slurm job array. OUT is on a shared file system. A requeued task resumes.
#   sbatch --wait --array 1-64 slurm.sh OUT --simulate --seeds 1000000; squall merge OUT
# The array may begin at 0 or 1. To submit some tasks again, name their ids: --array 7,12. The
# number of shards is SHARDS, or else the size of the first array, which OUT/shards keeps.
#SBATCH --job-name=squall
#SBATCH --cpus-per-task=1
#SBATCH --mem=1G
#SBATCH --requeue
set -u
out=$1
shift
task=$SLURM_ARRAY_TASK_ID
shards=${SHARDS:-$(cat "$out/shards" 2>/dev/null || echo "$SLURM_ARRAY_TASK_COUNT")}
if [ "${SLURM_ARRAY_TASK_MAX:-$task}" -gt "$shards" ] || [ "$SLURM_ARRAY_TASK_COUNT" -gt "$shards" ]
then
  echo "slurm.sh: this array does not fit $shards shards; set SHARDS, or use another OUT" >&2
  exit 4
fi
# Tasks start at the same time, so the file must appear whole.
mkdir -p "$out" && echo "$shards" >"$out/shards.$task" && mv "$out/shards.$task" "$out/shards" ||
  exit 3
# Task 0 takes the last shard, which no other task of its array has.
exec "${SQUALL:-squall}" soak --shard "$((task == 0 ? shards : task))/$shards" \
  --jobs "${SLURM_CPUS_PER_TASK:-1}" --resume --keep-going --out "$out" "$@"
