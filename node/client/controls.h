// SPDX-License-Identifier: Apache-2.0
// Holds the replies that the survey has confirmed against those of a node without a quorum. That a
// read has returned a write does not show that its reply meant "done": it may have said "not yet".
// Nor need a reply without a value mean "missing".
//
//   confirmed                        without a quorum   then
//   {ok: true}                       {ok: false}        the second is a failure
//   {ok: true}, {ok: false}          {ok: false}        only {ok: true} is confirmed
//   {copies: 2}                      {copies: 1}        `copies` must be 2
//   {ok: true, seq: 7}, {.., seq: 8} {ok: true, seq: 9} the runs will show the server's fault
//   {value: null, asked: 2}          {.., asked: 1}     `asked` must be 2
#pragma once

#include "node/client/reply_shapes.h"

namespace node::client {

// `of_nodes` has the samples of each node. The result has none that is `without_quorum`.
std::vector<ReplyShapes::Sample> controlled(std::vector<std::vector<ReplyShapes::Sample>> of_nodes);

}  // namespace node::client
