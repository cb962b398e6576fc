#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# usage: unwind_tables.sh PROGRAM...
# Fails if two entries of a program's unwind table begin at one address. g++ may emit an entry for
# an empty part of a function. lld 14 then indexes that entry in place of the next function's, and
# an exception from the next function ends the process.
set -eu
for program; do
  starts=$(readelf --debug-dump=frames "$program" | grep -o 'pc=[0-9a-f]*')
  if echo "$starts" | sort | uniq -d | grep .; then
    echo "$program has two unwind entries at these addresses"
    exit 1
  fi
done
