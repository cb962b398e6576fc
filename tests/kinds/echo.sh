#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The smallest node for Maelstrom's workload `echo`. It refuses the operations of lin-kv.
while read -r line; do
  [[ $line =~ \"msg_id\":([0-9]+).*\"dest\":(\"[^\"]*\").*\"src\":(\"[^\"]*\") ]] || continue
  id=${BASH_REMATCH[1]} self=${BASH_REMATCH[2]} client=${BASH_REMATCH[3]}
  body='"type":"error","code":10'
  [[ $line == *'"type":"init"'* ]] && body='"type":"init_ok"'
  [[ $line =~ \"echo\":\"[^\"]*\" ]] && body='"type":"echo_ok",'${BASH_REMATCH[0]}
  echo "{\"src\":$self,\"dest\":$client,\"body\":{$body,\"in_reply_to\":$id}}"
done
