#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs a soak as a Slurm job array. OUT is on a shared file system. A requeued task resumes.
#   sbatch --wait --array 1-64 slurm.sh OUT --simulate --seeds 1000000; squall merge OUT
#SBATCH --job-name=squall
#SBATCH --cpus-per-task=1
#SBATCH --mem=1G
#SBATCH --requeue
set -u
out=$1
shift
exec "${SQUALL:-squall}" soak --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" \
  --jobs "${SLURM_CPUS_PER_TASK:-1}" --resume --keep-going --out "$out" "$@"
