// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/encodings.h"

#include <algorithm>

#include <iconv.h>

namespace scenario {

squall::Result<std::string> as_utf8_lines(std::string bytes) {
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")) {
    std::string text(2 * bytes.size(), '\0');
    char* in = bytes.data();
    char* out = text.data();
    std::size_t unread = bytes.size();
    std::size_t room = text.size();
    iconv_t converter = ::iconv_open("UTF-8", "UTF-16");
    ::iconv(converter, &in, &unread, &out, &room);
    ::iconv_close(converter);
    if (unread > 0)
      return squall::Error{"the file has the byte order mark of UTF-16, but is not valid UTF-16"};
    bytes = text.substr(0, text.size() - room);
  }
  if (!bytes.contains('\n')) std::ranges::replace(bytes, '\r', '\n');
  return bytes;
}

}  // namespace scenario
