// SPDX-License-Identifier: Apache-2.0
// The values that must not appear in what is made to be shared, such as a bug report or a JUnit
// file. Any value of a variable or a header is one, unless it looks like a plain setting.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

namespace report {

class Secrets {
 public:
  // It is a plain word in a shell, and in JSON, XML, YAML and Markdown.
  static constexpr std::string_view kMask = "REDACTED";

  // Also for a header. The placeholders of a kind in `value` are no part of the secret.
  void add_variable(std::string_view name, std::string_view value);
  // Finds credentials by their names in any text: "--password=x", "Authorization: Bearer x".
  void add_credentials_in(std::string_view text);

  // These secrets, and each as `respell` changes it.
  Secrets with_spelling(std::string (*respell)(std::string_view)) const;

  bool empty() const { return secrets_.empty(); }
  // Also finds a secret that is escaped, wrapped or cut short.
  std::string masked(std::string_view text) const;

 private:
  struct Secret {
    std::string value;
    std::string after;  // if not empty, the value is too common to be masked without this name
    // The longest first, so that a secret which begins with another one is masked as a whole.
    bool operator<(const Secret& other) const;
  };

  void add_credential(std::string_view name, std::string_view value);
  // "--user" and "root:password"
  void add_login(std::string_view flag, std::string_view value);
  std::size_t length_of_secret_at(std::string_view text, std::size_t at) const;

  std::set<Secret> secrets_;
};

}  // namespace report
