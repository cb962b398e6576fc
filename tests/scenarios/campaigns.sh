#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each recipe of docs/campaigns must give the coverage of one undivided soak. GNU parallel is the
# real one. For Slurm and Kubernetes, this script sets the variables that they would set.
#   campaigns.sh SQUALL
set -eu
recipes=$(cd "$(dirname "$0")/../../docs/campaigns" && pwd)
PATH=$(cd "$(dirname "$1")" && pwd):$PATH
HOME=$(mktemp -d)
export HOME
folder=$HOME
trap 'rm -rf "$folder"' EXIT
cd "$folder"

squall soak --simulate --seeds 6 --coverage whole.json
"$recipes/parallel.sh" 3 parallel --simulate --seeds 6
for task in 1 2 2; do  # the second task is requeued
  SLURM_ARRAY_TASK_ID=$task SLURM_ARRAY_TASK_COUNT=2 "$recipes/slurm.sh" slurm --simulate --seeds 6
done
python3 - "$recipes/kubernetes.yaml" <<'END'
import os, subprocess, sys, yaml
job = yaml.safe_load(open(sys.argv[1]))["spec"]
pod = job["template"]["spec"]["containers"][0]
os.environ.update({v["name"]: v["value"] for v in pod["env"]}, SEEDS="6", OUT="kubernetes")
for index in range(job["completions"]):
    os.environ["JOB_COMPLETION_INDEX"] = str(index)
    subprocess.run(pod["command"], check=True)
END
for scheduler in parallel slurm kubernetes; do
  squall merge $scheduler --coverage $scheduler.json
  cmp whole.json $scheduler.json
done
