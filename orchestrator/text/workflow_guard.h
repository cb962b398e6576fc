// SPDX-License-Identifier: Apache-2.0
// The GitHub Actions runner treats two kinds of output lines as commands: one that begins with "::"
// after any white space, and one that has "##[" anywhere. Users' text can get to either place, if
// only because a line is wrapped, so the guard works on the finished output.
#pragma once

#include <string>
#include <string_view>

namespace report {

class WorkflowGuard {
 public:
  // The next chunk of a stream, with the last character of each such mark as an escape: ":\u003a"
  // and "##\u005b". A line of JSON keeps its value.
  std::string guarded(std::string_view text);

 private:
  // The first and the last two ASCII characters of the line, the first without white space. The
  // runner's comparisons skip some other characters, so none of them counts here.
  std::string first_;
  std::string last_;
};

}  // namespace report
