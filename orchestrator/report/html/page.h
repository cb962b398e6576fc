// SPDX-License-Identifier: Apache-2.0
// The page that orchestrator/report/page/ builds, embedded in the program.
#pragma once

#include <string>
#include <vector>

namespace report {

// With the data of one run (PageData::json), of two to compare, or of a suite, the page needs no
// other file. Without any, it asks the server that sent it: see commands/web_server.h.
std::string html_page(const std::vector<std::string>& runs);

}  // namespace report
