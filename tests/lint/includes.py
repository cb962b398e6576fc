# SPDX-License-Identifier: Apache-2.0
"""A file includes the library headers that it uses, itself or through one of squall's headers.

Compiling does not show this: a precompiled header, a unity build or another library header may
supply the name, until the next version of that library does not."""
import functools
import re
from collections.abc import Iterator
from pathlib import Path

ALGORITHMS = ("adjacent_find all_of any_of binary_search clamp contains copy copy_if copy_n count "
              "count_if equal equal_range fill find find_if find_if_not for_each generate "
              "includes is_sorted lower_bound max_element min_element minmax mismatch none_of "
              "nth_element partition_point remove_if replace reverse rotate search "
              "set_difference set_intersection shuffle sort stable_partition stable_sort "
              "transform unique upper_bound")
STANDARD_NAMES = {
    "algorithm": " ".join(f"{name} ranges::{name}" for name in ALGORITHMS.split()),
    "array": "array to_array",
    "atomic": "atomic",
    "bit": "bit_cast bit_width byteswap countl_zero countr_zero has_single_bit popcount rotl",
    "charconv": "from_chars to_chars",
    "cmath": "ceil exp floor isfinite isnan ldexp llround log log2 lround pow round sqrt",
    "condition_variable": "condition_variable",
    "cstdint": "int8_t int16_t int32_t int64_t uint8_t uint16_t uint32_t uint64_t uintptr_t",
    "cstring": "memcmp memcpy memset strcmp strerror strlen strncpy",
    "deque": "deque",
    "expected": "expected unexpected",
    "fstream": "fstream ifstream ofstream",
    "functional": "function",
    "iomanip": "get_time quoted setw",
    "limits": "numeric_limits",
    "list": "list",
    "map": "map multimap",
    "memory": "make_shared make_unique shared_ptr unique_ptr",
    "mutex": "lock_guard mutex scoped_lock unique_lock",
    "numeric": "accumulate gcd iota midpoint reduce",
    "optional": "nullopt optional",
    "queue": "priority_queue queue",
    "ranges": "views",
    "set": "multiset set",
    "span": "span",
    "sstream": "istringstream ostringstream stringstream",
    "thread": "jthread this_thread thread",
    "unordered_map": "unordered_map",
    "unordered_set": "unordered_set",
    "utility": "as_const cmp_equal cmp_greater cmp_less exchange in_range",
    "variant": "variant",
}
HEADER_OF = {f"std::{name}": header
             for header, names in STANDARD_NAMES.items() for name in names.split()}
HEADER_OF["fmt::join"] = "fmt/ranges.h"

INCLUDE = re.compile(r'(?m)^#include [<"](.*)[>"]')
NO_CODE = re.compile(r"""R"(\w*)\((?s:.*?)\)\1"|'\\?"'|"(\\.|[^"\\\n])*"|//.*""")
LIBRARY_NAME = re.compile(r"\b(?:std|fmt)::(?:ranges::)?\w+")


@functools.cache
def headers_of(root: Path, path: str) -> frozenset[str]:
    """All that the file includes, and that squall's own headers among those include."""
    direct = INCLUDE.findall((root / path).read_text())
    return frozenset(direct).union(*(headers_of(root, header) for header in direct
                                     if header.endswith(".h") and (root / header).is_file()))


def missing(root: Path, path: str) -> Iterator[tuple[str, str]]:
    """Each missing header, and a name that needs it."""
    names = LIBRARY_NAME.findall(NO_CODE.sub("", (root / path).read_text()))
    needed = {HEADER_OF[name]: name for name in names if name in HEADER_OF}
    return (need for need in sorted(needed.items()) if need[0] not in headers_of(root, path))
