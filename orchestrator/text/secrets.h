// SPDX-License-Identifier: Apache-2.0
// The values that must not appear in what is made to be shared, such as a bug report or a JUnit
// file. Any value of a variable or a header is one, unless it looks like a plain setting.
//
// A secret is found where its command, variable or header is still structured, so that it may have
// any characters. It is masked in each value of an output, before that value is encoded, so that
// the markup around it stays whole.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace report {

class Secrets {
 public:
  // It is a plain word in a shell, and in JSON, XML, YAML and Markdown.
  static constexpr std::string_view kMask = "REDACTED";

  // These are in credentials.cpp. A placeholder of a kind in a value stands for any text.
  // Also for a header.
  void add_variable(std::string_view name, std::string_view value);
  // For an option or a field, whose value is a secret only if its name says so.
  void add_option(std::string_view name, std::string_view value);
  // For the arguments of a program, which no shell expands.
  void add_command(const std::vector<std::string>& words);
  // For a script, a configuration file or a request: "--password=x", "Authorization: Bearer x".
  void add_credentials_in(std::string_view text);

  // A path or an id is never masked, although a secret, such as a project's name, may be in it.
  void keep_whole(std::string name);
  void add(const Secrets& more);
  // These secrets, and each as `respell` changes it.
  Secrets with_spelling(std::string (*respell)(std::string_view)) const;

  bool empty() const { return secrets_.empty(); }
  // `text` is one value, and not a finished document. It may have a secret escaped, wrapped or cut.
  std::string masked(std::string_view text) const;

 private:
  struct Secret {
    std::string value;
    std::string after{};  // if not empty, the value is too common to be masked without this name
    bool is_credential = false;  // its name says so, and a small part of it is worth hiding
    friend auto operator<=>(const Secret&, const Secret&) = default;
  };

  void insert(std::string_view value, std::string_view name);
  void add_credential(std::string_view name, std::string_view value);
  void add_words(const std::vector<std::string>& words, std::string_view script);
  void add_credentials_in_word(std::string_view word);
  void add_assignments_in(std::string_view line);
  static std::size_t length_at(const Secret& secret, std::string_view text, std::size_t at);

  std::set<Secret> secrets_;
  std::set<std::string> names_;
};

// Whether this word of a command is a script. One may begin with an assignment, and is then no
// variable as a whole.
bool is_script(const std::vector<std::string>& words, std::size_t place);

}  // namespace report
