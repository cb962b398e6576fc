# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Fits the build to the cores and the memory that this process may use. `./squall` sources it.

# The most memory that one compiler takes with each SQUALL_UNIT_SIZE of CMakeLists.txt.
readonly LARGE_UNIT_MIB=2700
readonly SMALL_UNIT_MIB=1200
readonly SMALL_UNIT_SIZE=35

# cgroup_folders CONTROLLER: this process's cgroups of version 1 and 2, and all above them. A
# container may see only its own cgroup, at the top.
cgroup_folders() {
  local controllers path top
  [[ -r ${system_root-}/proc/self/cgroup ]] || return 0
  while IFS=: read -r _ controllers path; do
    [[ ! $controllers || ,$controllers, == *,$1,* ]] || continue
    top=${system_root-}/sys/fs/cgroup/${controllers:+$1}
    while [[ $path == /?* ]]; do
      echo "$top$path"
      path=${path%/*}
    done
    echo "$top"
  done <"${system_root-}/proc/self/cgroup"
}

# number_in FILE [KEY]: its first word, or the word after a line's KEY. Fails if that is no number,
# such as "max" or "-1" for no limit.
number_in() {
  local first second
  [[ -r $1 ]] || return
  while read -r first second _; do
    [[ ! ${2-} || $first == "$2" ]] || continue
    [[ ! ${2-} ]] || first=$second
    [[ $first =~ ^[0-9]+$ ]] && echo "$first"
    return
  done <"$1"
  return 1
}

# The page cache gives way, so only anonymous memory counts as used.
free_mib() {
  local kib free folder file limit used
  kib=$(number_in "${system_root-}/proc/meminfo" MemAvailable:) || kib=$((1 << 40))
  free=$((kib >> 10))
  while read -r folder; do
    used=$(number_in "$folder/memory.stat" anon || number_in "$folder/memory.stat" total_rss) ||
      used=0
    for file in memory.max memory.high memory.limit_in_bytes; do
      limit=$(number_in "$folder/$file") || continue
      if (((limit - used) >> 20 < free)); then free=$(((limit - used) >> 20)); fi
    done
  done < <(cgroup_folders memory)
  echo $((free < 0 ? 0 : free))
}

usable_cores() {
  local cores folder quota period
  cores=$(nproc)
  while read -r folder; do
    if quota=$(number_in "$folder/cpu.max"); then
      read -r _ period <"$folder/cpu.max"
    elif ! quota=$(number_in "$folder/cpu.cfs_quota_us") ||
      ! period=$(number_in "$folder/cpu.cfs_period_us"); then
      continue
    fi
    if ((quota < cores * period)); then cores=$(((quota + period - 1) / period)); fi
  done < <(cgroup_folders cpu)
  echo "$cores"
}

# needs_small_units CORES MIB. Large units take less CPU time, but an idle core costs more.
needs_small_units() { (($2 < $1 * LARGE_UNIT_MIB)); }

# build_jobs CORES MIB UNIT_SIZE
build_jobs() {
  local jobs=$(($2 / ($3 > SMALL_UNIT_SIZE ? LARGE_UNIT_MIB : SMALL_UNIT_MIB)))
  echo $((jobs > $1 ? $1 : jobs < 1 ? 1 : jobs))
}
