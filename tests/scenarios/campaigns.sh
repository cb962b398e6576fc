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
slurm_task() {  # OUT ID COUNT
  SLURM_ARRAY_TASK_ID=$2 SLURM_ARRAY_TASK_COUNT=$3 "$recipes/slurm.sh" "$1" --simulate --seeds 6
}
slurm_task slurm 2 2
slurm_task slurm 2 2  # requeued
slurm_task slurm 1 1  # submitted again, alone
slurm_task slurm 3 3 && exit 1
slurm_task from_0 0 2
slurm_task from_0 1 2
python3 - "$recipes/kubernetes.yaml" <<'END'
import os, subprocess, sys, yaml
job = yaml.safe_load(open(sys.argv[1]))["spec"]
pod = job["template"]["spec"]["containers"][0]
os.environ.update({v["name"]: v["value"] for v in pod["env"]}, SEEDS="6", OUT="kubernetes")
for index in range(job["completions"]):
    os.environ["JOB_COMPLETION_INDEX"] = str(index)
    subprocess.run(pod["command"], check=True)
END
for scheduler in parallel slurm from_0 kubernetes; do
  squall merge $scheduler --coverage $scheduler.json
  cmp whole.json $scheduler.json
done
