// SPDX-License-Identifier: Apache-2.0
#include "node/encoding/json_fields.h"

#include <algorithm>
#include <exception>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace node {
namespace {

using Json = nlohmann::json;

constexpr std::size_t kMaxDepth = 16;
constexpr std::size_t kMaxFields = 64;
constexpr std::size_t kMaxElements = 1024;

}  // namespace

// Collects the fields from the parser's events, without building a tree of the nested values that
// JsonFields ignores. A handler that returns false ends the parse.
class FieldCollector final : public nlohmann::json_sax<Json> {
 public:
  explicit FieldCollector(JsonFields& fields) : fields_(fields) {}

  bool null() override { return add(nullptr); }
  bool boolean(bool value) override { return add(value); }
  bool number_integer(number_integer_t value) override { return add(std::int64_t{value}); }
  bool number_unsigned(number_unsigned_t value) override { return add(std::uint64_t{value}); }
  bool number_float(number_float_t /*value*/, const string_t& /*text*/) override {
    return add(JsonFields::Unsupported{});
  }
  bool string(string_t& value) override {
    if (texts_ == nullptr || depth_ != 2) return add(std::move(value));
    if (texts_->size() == kMaxElements) return fail("too many elements");
    texts_->push_back(std::move(value));
    return true;
  }
  bool binary(binary_t& /*value*/) override { return add(JsonFields::Unsupported{}); }
  bool start_object(std::size_t /*size*/) override {
    if (depth_ == 0) return ++depth_ > 0;
    return add(JsonFields::Unsupported{}) && deeper();
  }
  bool start_array(std::size_t /*size*/) override {
    if (depth_ != 1) return add(JsonFields::Unsupported{}) && deeper();
    if (!add(std::vector<std::string>())) return false;
    texts_ = std::get_if<std::vector<std::string>>(added_);
    return deeper();
  }
  bool end_object() override { return depth_-- > 0; }
  bool end_array() override {
    texts_ = nullptr;
    return depth_-- > 0;
  }
  bool key(string_t& name) override {
    if (depth_ == 1) name_ = std::move(name);
    return true;
  }
  bool parse_error(std::size_t position, const std::string& /*last_token*/,
                   const nlohmann::detail::exception& /*error*/) override {
    return fail(fmt::format("not JSON at byte {}", position));
  }

 private:
  bool add(JsonFields::Value&& value) {
    if (depth_ == 0) return fail("not an object");
    if (depth_ > 1) {
      // This value is not a text, so the array around it is of mixed types.
      if (texts_ != nullptr) *added_ = JsonFields::Unsupported{};
      texts_ = nullptr;
      return true;
    }
    if (fields_.fields_.size() == kMaxFields) return fail("too many fields");
    const auto [field, added] = fields_.fields_.try_emplace(std::move(name_), std::move(value));
    if (!added) return fail("a field appears twice");
    added_ = &field->second;
    return true;
  }
  bool deeper() { return ++depth_ <= kMaxDepth || fail("nested too deeply"); }
  bool fail(std::string error) {
    fields_.fail(std::move(error));
    return false;
  }

  JsonFields& fields_;
  std::size_t depth_ = 0;
  std::string name_;
  JsonFields::Value* added_ = nullptr;         // the newest field
  std::vector<std::string>* texts_ = nullptr;  // its texts, while the parser is inside its array
};

JsonFields::JsonFields(std::string_view json) {
  try {
    FieldCollector collector(*this);
    if (!Json::sax_parse(json, &collector)) fail("not a JSON object");
  } catch (const std::bad_alloc&) {
    throw;  // the text is not to blame
  } catch (const std::exception& error) {
    fail(error.what());
  }
}

void JsonFields::fail(std::string error) {
  if (error_.empty()) error_ = std::move(error);
}

bool JsonFields::has(std::string_view name) const {
  const auto field = fields_.find(name);
  return field != fields_.end() && !std::holds_alternative<std::nullptr_t>(field->second);
}

void JsonFields::allow_only(const std::vector<std::string_view>& names) {
  for (const auto& [name, value] : fields_) {
    if (std::find(names.begin(), names.end(), name) == names.end())
      fail(fmt::format("unknown field '{}'", name));
  }
}

template <class T>
T JsonFields::get(std::string_view name, const char* type) {
  const auto field = fields_.find(name);
  if (field == fields_.end()) {
    fail(fmt::format("{} is missing", name));
    return {};
  }
  T* value = std::get_if<T>(&field->second);
  if (value == nullptr) {
    fail(fmt::format("{} is not {}", name, type));
    return {};
  }
  return std::move(*value);
}

std::string JsonFields::text(std::string_view name) {
  return get<std::string>(name, "text");
}

std::uint64_t JsonFields::number(std::string_view name, std::uint64_t max) {
  const auto value = get<std::uint64_t>(name, "a whole number from 0");
  if (value <= max) return value;
  fail(fmt::format("{} is above {}", name, max));
  return 0;
}

std::int64_t JsonFields::integer(std::string_view name) {
  const auto field = fields_.find(name);
  if (field != fields_.end() && std::holds_alternative<std::int64_t>(field->second)) {
    return std::get<std::int64_t>(field->second);  // negative
  }
  return static_cast<std::int64_t>(number(name, INT64_MAX));
}

bool JsonFields::flag(std::string_view name) {
  return get<bool>(name, "true or false");
}

std::vector<std::string> JsonFields::texts(std::string_view name) {
  return get<std::vector<std::string>>(name, "a list of texts");
}

}  // namespace node
