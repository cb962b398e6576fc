# SPDX-License-Identifier: Apache-2.0
"""The build fits the memory and the cores that /proc and the cgroups of a made-up machine show."""
import os
import subprocess

from kit import ROOT, Case

GIB = 1 << 30
DECIDE = """set -euo pipefail; source "$0"; cores=$(usable_cores) free=$(free_mib) size=70
if needs_small_units "$cores" "$free"; then size=$SMALL_UNIT_SIZE; fi
echo "$cores" "$free" "$size" "$(build_jobs "$cores" "$free" "$size")"
"""


class BuildSize(Case):
    def decided(self, available_gib, cgroup="0::/", files=None):
        """The cores, the free MiB, the unit size and the jobs, on a machine with ten cores."""
        texts = {f"sys/fs/cgroup/{name}": text for name, text in (files or {}).items()}
        texts["proc/meminfo"] = f"MemFree: 1 kB\nMemAvailable: {available_gib << 20} kB"
        texts["proc/self/cgroup"] = cgroup
        for name, text in texts.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            self.write(name, f"{text}\n")
        said = subprocess.check_output(
            ["bash", "-c", DECIDE, ROOT / "orchestrator/build_size.sh"],
            env={"PATH": os.defpath, "OMP_NUM_THREADS": "10", "system_root": self.folder})
        return tuple(map(int, said.split()))

    def test_the_free_memory_limits_the_units_and_the_jobs(self):
        self.assertEqual(self.decided(32), (10, 32768, 70, 10))
        self.assertEqual(self.decided(4), (10, 4096, 35, 3))
        self.assertEqual(self.decided(0), (10, 0, 35, 1))

    def test_the_tightest_cgroup_of_version_2_counts(self):
        self.assertEqual(self.decided(32, "0::/a/b", {
            "a/b/memory.max": "max", "a/b/cpu.max": "max 100000", "a/cpu.max": "150000 100000",
            "a/memory.max": 3 * GIB, "a/memory.stat": f"anon {GIB}\nfile {GIB}",
            "memory.high": 8 * GIB}), (2, 2048, 35, 1))

    def test_a_container_has_its_cgroup_of_version_1_at_the_top(self):
        self.assertEqual(self.decided(32, "4:memory:/docker/1\n2:cpu,cpuacct:/docker/1", {
            "memory/memory.limit_in_bytes": 12 * GIB, "cpu/cpu.cfs_quota_us": 400000,
            "cpu/cpu.cfs_period_us": 100000}), (4, 12288, 70, 4))
