// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/sdk_assertion.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::size_t kMaxDetailBytes = 500;
constexpr int kMaxAssertionDepth = 20;
// The SDK reports its own build mode as a false Always with this id.
constexpr std::string_view kRemarkOfGoSdk = "Go application under test compiled with CGO enabled";

SdkAssertion::State state_of(const nlohmann::json& assertion) {
  using State = SdkAssertion::State;
  const bool is_hit = assertion.value("hit", false);  // otherwise only an entry of the catalog
  const std::string type = assertion.value("assert_type", "");
  if (assertion.value("message", "") == kRemarkOfGoSdk) return State::fine;
  if (type == "always") {
    if (is_hit && !assertion.value("condition", true)) return State::failed;
    // Unlike AlwaysOrUnreachable, it also demands that some run reaches it.
    if (!assertion.value("must_hit", true)) return State::fine;
    return is_hit ? State::held : State::missed;
  }
  if (type == "sometimes")
    return is_hit && assertion.value("condition", false) ? State::held : State::missed;
  if (type != "reachability") return State::fine;
  if (assertion.value("must_hit", true)) return is_hit ? State::held : State::missed;
  return is_hit ? State::failed : State::fine;
}

std::string place_and_details(const nlohmann::json& assertion) {
  const nlohmann::json place = assertion.value("location", nlohmann::json::object());
  const nlohmann::json details = assertion.value("details", nlohmann::json());
  std::string text = fmt::format("{}:{}", place.value("file", "?"), place.value("begin_line", 0));
  if (!details.empty())
    text += ' ' + details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  return std::string(squall::first_bytes(text, kMaxDetailBytes));
}

// The C++ SDK copies any bytes into its strings, and Python's writes NaN and Infinity.
std::string as_strict_json(std::string text) {
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c >= 0x80; }, '?');
  for (const std::string_view word :
       {"-Infinity", "Infinity", "NaN", "-nan", "nan", "-inf", "inf"}) {
    for (std::size_t at = 1; (at = text.find(word, at)) != std::string::npos; ++at) {
      if (text.find_first_of(",]}", at) == at + word.size()) text.replace(at, word.size(), "null");
    }
  }
  return text;
}

}  // namespace

std::optional<SdkAssertion> read_sdk_assertion(std::string_view line) try {
  const auto shallow = [](int depth, nlohmann::json::parse_event_t, nlohmann::json&) {
    return depth <= kMaxAssertionDepth;
  };
  nlohmann::json record = nlohmann::json::parse(line, shallow, false);
  if (record.is_discarded())
    record = nlohmann::json::parse(as_strict_json(std::string(line)), shallow);
  const nlohmann::json& assertion = record.at("antithesis_assert");
  SdkAssertion read{state_of(assertion), assertion.value("message", "")};
  if (read.state == SdkAssertion::State::failed)
    read.place_and_details = place_and_details(assertion);
  return read;
} catch (const nlohmann::json::exception&) {
  return std::nullopt;
}

bool looks_like_sdk_assertion(std::string_view line) {
  return line.contains("antithesis_assert");
}

}  // namespace node
