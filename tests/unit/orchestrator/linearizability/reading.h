// SPDX-License-Identifier: Apache-2.0
// Reads histories from texts, and shows the operations that the parsers made of them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/history/read_history.h"

namespace linearizability {

inline const ReadOptions kRegister = {.model = Model::plain_register};
inline const ReadOptions kCas = {.model = Model::cas_register};
inline const ReadOptions kKv = {.model = Model::key_value};
inline const ReadOptions kAny;  // the functions choose the model

// Reads the file "h" with this text.
squall::Result<ReadHistory> try_read(std::string_view text, const ReadOptions& options);
// The same for a valid text.
ReadHistory read(std::string_view text, const ReadOptions& options);
// The reason why the text is rejected, or "".
std::string error(std::string_view text, const ReadOptions& options);

// Formats an operation as "p0 key write 3 ok": process, key, function, argument and outcome. A read
// adds "saw 3", a cas "from 1", a failed cas also "saw 2", and a log index "at 7".
std::string summary(const History& history, const Operation& operation);
// The operations of a valid text.
std::vector<std::string> operations(std::string_view text, const ReadOptions& options);

}  // namespace linearizability
