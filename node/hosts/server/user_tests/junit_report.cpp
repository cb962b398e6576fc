// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/junit_report.h"

#include <map>
#include <memory>
#include <optional>

#include <expat.h>
#include <fmt/format.h>

#include "node/output/log_record.h"
#include "proxy/wire/numbers.h"

namespace node {
namespace {

// Runners copy control characters from a test's output, although XML forbids them. It allows DEL.
constexpr char kEscapeInXml = '\x7f';
constexpr std::size_t kMaxXmlReference = 12;

char allowed_in_xml(char byte) {
  if (byte == '\x1b') return kEscapeInXml;
  const bool is_control =
      static_cast<unsigned char>(byte) < ' ' && byte != '\t' && byte != '\n' && byte != '\r';
  return is_control ? ' ' : byte;
}

// They come as bytes, or as "&#27;" and "&#x1B;".
std::string without_xml_controls(std::string_view piece) {
  std::string clean;
  while (!piece.empty()) {
    if (piece.starts_with("&#")) {
      const bool is_hex = piece.starts_with("&#x");
      std::string_view rest = piece.substr(is_hex ? 3 : 2);
      const unsigned code =
          squall::take_number<unsigned>(rest, is_hex ? squall::kHexadecimal : 10).value_or(' ');
      const char byte = code < ' ' ? static_cast<char>(code) : ' ';
      if (rest.starts_with(';') && allowed_in_xml(byte) != byte) {
        clean += allowed_in_xml(byte);
        piece = rest.substr(1);
        continue;
      }
    }
    clean += allowed_in_xml(piece.front());
    piece.remove_prefix(1);
  }
  return clean;
}

// It does not end within a character reference.
std::string next_xml_piece(std::istream& xml) {
  std::string piece(std::size_t{1} << 20, '\0');
  xml.read(piece.data(), std::ssize(piece));
  piece.resize(static_cast<std::size_t>(xml.gcount()));
  char byte = 0;
  for (std::size_t more = 0; more < kMaxXmlReference && xml.peek() != '&' && xml.get(byte); ++more)
    piece += byte;
  return piece;
}

// Expat lists names and values in turn.
std::string xml_attribute(const char** attributes, std::string_view name) {
  for (; *attributes != nullptr; attributes += 2) {
    if (*attributes == name) return attributes[1];
  }
  return {};
}

class JunitReading {
 public:
  void on_start(std::string_view element, const char** attributes) {
    if (root.empty()) root = element;
    // In JavaScript two tests may have one title, and a retry is listed only once.
    for (const char* runner : {"jest tests", "vitest tests", "Mocha Tests"})
      if (element == "testsuites" && xml_attribute(attributes, "name") == runner)
        has_namesakes_ = true;
    const bool fails = element == "failure" || element == "error";
    if (element == "testsuite") suites_.push_back({xml_attribute(attributes, "name"), {}});
    if (element == "testcase") return begin_case(attributes);
    if (!open_ && fails) {
      hold_test(cases_, {"suite " + suites_.back().name, TestCase::Outcome::failed,
                         xml_attribute(attributes, "message")});
    }
    if (!open_) return;
    if (fails) open_->outcome = TestCase::Outcome::failed;
    if (element == "skipped" && !is_failure(*open_)) open_->outcome = TestCase::Outcome::skipped;
    // CTest counts this as a failure too.
    if (element == "skipped" && xml_attribute(attributes, "message") == "Unable to find executable")
      open_->outcome = TestCase::Outcome::failed;
    if (element == "skipped" && xml_attribute(attributes, "type") == "todo") may_fail_ = true;
    if (element == "flakyFailure" || element == "flakyError") open_->is_retry = true;
    on_text(xml_attribute(attributes, "message") + '\n');
  }

  void on_end(std::string_view element) {
    if (element == "testcase") end_case();
    if (element == "testsuite") suites_.pop_back();
  }

  void on_text(std::string_view text) {
    if (open_ && (!open_->output.empty() || text.find_first_not_of(" \t\n") != text.npos))
      add_test_output(open_->output, text);
  }

  // A test that was cut off may have been about to fail, so only a failure counts.
  TestCases finish() {
    if (open_ && is_failure(*open_)) end_case();
    tell_namesakes_apart();
    return std::move(cases_);
  }

  std::string root;

 private:
  struct Suite {
    std::string name;
    // By file and name: their places in `cases_`.
    std::multimap<std::pair<std::string, std::string>, std::size_t> failures;
  };

  void begin_case(const char** attributes) {
    end_case();
    const std::string group = xml_attribute(attributes, "classname");
    const std::string status = xml_attribute(attributes, "status");
    open_ =
        TestCase{.name = (group.empty() ? "" : group + '.') + xml_attribute(attributes, "name"),
                 .took_us = test_duration_us(decimal_at_start(xml_attribute(attributes, "time")))};
    if (status == "disabled" || status == "notrun") open_->outcome = TestCase::Outcome::skipped;
    may_fail_ = false;
    file_ = xml_attribute(attributes, "file");
    // `node --test` gives each test this class, and names no file.
    if (group == "test" && suites_.back().name != "pytest") has_namesakes_ = true;
  }

  void end_case() {
    if (!open_) return;
    TestCase test = *std::move(open_);
    open_.reset();
    std::ranges::replace(test.output, kEscapeInXml, '\x1b');
    test.output = without_colours(test.output);
    if (may_fail_) test.outcome = TestCase::Outcome::skipped;
    auto& failures = suites_.back().failures;
    const std::pair identity(file_, test.name);
    if (test.outcome == TestCase::Outcome::passed && failures.contains(identity) &&
        !has_namesakes_) {
      test.is_retry = true;
      while (const auto attempt = failures.extract(identity))
        cases_.at(attempt.mapped()) = test;
      return;
    }
    const std::size_t place = cases_.size();
    hold_test(cases_, test);
    if (place == cases_.size()) return;
    if (is_failure(test)) failures.emplace(identity, place);
    places_[test.name].emplace_back(place, file_);
  }

  // The first failure keeps the plain name, which a list of known failures may have.
  void tell_namesakes_apart() {
    for (auto& [name, all] : places_) {
      std::stable_partition(all.begin(), all.end(),
                            [this](const auto& one) { return is_failure(cases_[one.first]); });
      for (std::size_t i = 1; i < all.size(); ++i) {
        const auto& [place, file] = all[i];
        if (file != all.front().second && !file.empty()) {
          cases_[place].name += fmt::format(" ({})", file);
        } else if (has_namesakes_) {
          cases_[place].name += fmt::format(" ({})", i + 1);
        }
      }
    }
  }

  std::vector<Suite> suites_{1};  // the open ones; the first stands for the document
  TestCases cases_;
  std::optional<TestCase> open_;
  std::string file_;  // of the open test
  // By name: the place in `cases_` and the file of each test.
  std::map<std::string, std::vector<std::pair<std::size_t, std::string>>> places_;
  bool may_fail_ = false;
  bool has_namesakes_ = false;
};

std::uint64_t current_xml_line(XML_Parser parser) {
#if XML_MAJOR_VERSION == 2 && XML_MINOR_VERSION < 9
  return XML_GetCurrentLineNumber(parser);
#else
  return XML_GetCurrentLineNumber64(parser);
#endif
}

}  // namespace

JunitReport read_junit_report(std::istream& xml) {
  const std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser(
      XML_ParserCreate(nullptr), XML_ParserFree);
  JunitReading reading;
  XML_SetUserData(parser.get(), &reading);
  XML_SetStartElementHandler(parser.get(),
                             [](void* self, const char* element, const char** attributes) {
                               static_cast<JunitReading*>(self)->on_start(element, attributes);
                             });
  XML_SetEndElementHandler(parser.get(), [](void* self, const char* element) {
    static_cast<JunitReading*>(self)->on_end(element);
  });
  XML_SetCharacterDataHandler(parser.get(), [](void* self, const char* text, int size) {
    static_cast<JunitReading*>(self)->on_text({text, static_cast<std::size_t>(size)});
  });
  const bool is_utf16 = xml.peek() >= 0xfe;
  if (!is_utf16) xml >> std::ws;
  for (;;) {
    const std::string piece =
        is_utf16 ? next_xml_piece(xml) : without_xml_controls(next_xml_piece(xml));
    const bool is_last = !xml.good();
    const bool is_valid = XML_Parse(parser.get(), piece.data(), static_cast<int>(piece.size()),
                                    is_last ? XML_TRUE : XML_FALSE) == XML_STATUS_OK;
    const bool is_report =
        reading.root.empty() ? piece.contains("<testsuite") : reading.root.starts_with("testsuite");
    if (!is_report) return {};
    if (!is_valid) {
      return {reading.finish(), fmt::format("line {}: {}", current_xml_line(parser.get()),
                                            XML_ErrorString(XML_GetErrorCode(parser.get())))};
    }
    if (is_last) return {reading.finish(), {}};
  }
}

}  // namespace node
