// SPDX-License-Identifier: Apache-2.0
// Prints to stdout for a reader: knows the terminal's width and colours, and stops without an error
// when the reader leaves, as in `squall logs | head`.
#pragma once

#include <string>
#include <string_view>

namespace engine {

class Page {
 public:
  // Uses colours if stdout is a terminal or `color` is set, unless `no_color` or the environment
  // variable NO_COLOR forbids them.
  explicit Page(bool no_color, bool color = false);
  ~Page();
  Page(const Page&) = delete;
  Page& operator=(const Page&) = delete;

  bool colour() const { return colour_; }
  // The terminal's width, else that in COLUMNS, else 80.
  unsigned width() const { return has_width() ? width_ : 80; }
  // False for a pipe or a file, unless COLUMNS is set.
  bool has_width() const { return width_ > 0; }

  // Returns false once the reader has closed stdout.
  bool print(std::string_view text);
  // From now on, the text is a document whose values are masked already.
  void keep_whole() { is_whole_ = true; }
  // Hands over the text that print() has kept.
  void flush();

 private:
  bool colour_ = false;
  bool is_whole_ = false;
  unsigned width_ = 0;
  std::string buffer_;
};

// Waits until stdout has taken everything that squall printed. Returns `exit_code`, but not success
// if output was lost: 141 if the reader has gone, as a shell reports SIGPIPE, else 3.
int with_output_written(int exit_code);

}  // namespace engine
