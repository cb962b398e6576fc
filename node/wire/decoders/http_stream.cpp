// SPDX-License-Identifier: Apache-2.0
#include "node/wire/decoders/http_stream.h"

#include <deque>
#include <utility>

#include <strings.h>
#ifdef SQUALL_LLHTTP
#include <llhttp.h>
#else
#include <http_parser.h>
#endif

#include "node/wire/decoders/decoder.h"

namespace node::decoders {
namespace {

// The two libraries have the same callbacks, and differ only in these calls.
#ifdef SQUALL_LLHTTP
using HttpState = llhttp_t;
using HttpCallbacks = llhttp_settings_t;

// squall only watches, so it accepts what a tolerant server would, and what http-parser does.
void start_http(HttpState& state, HttpStream::Direction direction, const HttpCallbacks& callbacks) {
  llhttp_init(&state, direction == HttpStream::kRequests ? HTTP_REQUEST : HTTP_RESPONSE,
              &callbacks);
  llhttp_set_lenient_headers(&state, 1);
  llhttp_set_lenient_keep_alive(&state, 1);
  llhttp_set_lenient_optional_cr_before_lf(&state, 1);
  llhttp_set_lenient_optional_lf_after_cr(&state, 1);  // 9.2 needs it for a request line with LF
  llhttp_set_lenient_spaces_after_chunk_size(&state, 1);
}

bool feed_http(HttpState& state, const HttpCallbacks& /*callbacks*/, std::string_view bytes) {
  return llhttp_execute(&state, bytes.data(), bytes.size()) == HPE_OK;
}

void finish_http(HttpState& state, const HttpCallbacks& /*callbacks*/) {
  llhttp_finish(&state);
}
#else
using HttpState = http_parser;
using HttpCallbacks = http_parser_settings;

void start_http(HttpState& state, HttpStream::Direction direction,
                const HttpCallbacks& /*callbacks*/) {
  http_parser_init(&state, direction == HttpStream::kRequests ? HTTP_REQUEST : HTTP_RESPONSE);
}

bool feed_http(HttpState& state, const HttpCallbacks& callbacks, std::string_view bytes) {
  http_parser_execute(&state, &callbacks, bytes.data(), bytes.size());
  return state.http_errno == HPE_OK;
}

void finish_http(HttpState& state, const HttpCallbacks& callbacks) {
  http_parser_execute(&state, &callbacks, nullptr, 0);
}
#endif

}  // namespace

// The library may pass each text in several parts.
class HttpStream::Parser {
 public:
  Parser(Direction direction, std::string watched_header)
      : direction_(direction), watched_header_(std::move(watched_header)) {
    start_http(state_, direction, callbacks());
    state_.data = this;
  }

  bool feed(std::string_view bytes) {
    return feed_http(state_, callbacks(), bytes) && state_.upgrade == 0;
  }
  void expect_response(bool has_body) { expects_body_.push_back(has_body); }
  void finish() { finish_http(state_, callbacks()); }
  std::vector<Event> take_events() { return std::exchange(events_, {}); }

 private:
  static constexpr std::size_t kMaxHeadBytes = std::size_t{80} << 10;  // llhttp has no limit

  static Parser& of(HttpState* state) { return *static_cast<Parser*>(state->data); }

  // Like a callback, it returns 0 or an error.
  int count_in_head(std::size_t size) {
    head_bytes_ += size;
    return head_bytes_ > kMaxHeadBytes ? -1 : 0;
  }

  int end_head() {
    constexpr int kSkipBody = 1;
    const bool is_request = direction_ == kRequests;
    // A request only offers an upgrade. The protocol changes if the response is 101.
    if (is_request && state_.method != HTTP_CONNECT) state_.upgrade = 0;
    head_.status = state_.status_code;
    head_.is_head_method = is_request && state_.method == HTTP_HEAD;
    events_.push_back(std::exchange(head_, {}));
    head_bytes_ = 0;
    if (expects_body_.empty() || state_.status_code < kFirstSuccess) return 0;
    const bool has_body = expects_body_.front();
    expects_body_.pop_front();
    return has_body ? 0 : kSkipBody;
  }

  static HttpCallbacks make_callbacks() {
    HttpCallbacks all{};
    all.on_url = [](HttpState* state, const char* text, std::size_t size) {
      of(state).head_.path.append(text, size);
      return of(state).count_in_head(size);
    };
    all.on_header_field = [](HttpState* state, const char* text, std::size_t size) {
      Parser& self = of(state);
      if (std::exchange(self.is_in_value_, false)) self.name_.clear();
      self.name_.append(text, size);
      return self.count_in_head(size);
    };
    all.on_header_value = [](HttpState* state, const char* text, std::size_t size) {
      Parser& self = of(state);
      self.is_in_value_ = true;
      if (::strcasecmp(self.name_.c_str(), self.watched_header_.c_str()) == 0)
        self.head_.header.append(text, size);
      return self.count_in_head(size);
    };
    all.on_headers_complete = [](HttpState* state) { return of(state).end_head(); };
    all.on_body = [](HttpState* state, const char* text, std::size_t size) {
      of(state).events_.push_back({Event::kBody, {text, size}});
      return 0;
    };
    all.on_message_complete = [](HttpState* state) {
      of(state).events_.push_back({Event::kEnd});
      of(state).head_ = {};  // trailers belong to no head
      return 0;
    };
    return all;
  }

  static const HttpCallbacks& callbacks() {
    static const HttpCallbacks kCallbacks = make_callbacks();
    return kCallbacks;
  }

  HttpState state_{};
  Direction direction_;
  std::deque<bool> expects_body_;  // for each open request
  std::string watched_header_;
  std::string name_;  // of the current header
  bool is_in_value_ = false;
  std::size_t head_bytes_ = 0;
  Event head_;
  std::vector<Event> events_;
};

HttpStream::HttpStream(Direction direction, std::string watched_header)
    : parser_(std::make_unique<Parser>(direction, std::move(watched_header))) {}

HttpStream::HttpStream(HttpStream&&) noexcept = default;
HttpStream::~HttpStream() = default;

void HttpStream::expect_response(bool has_body) {
  parser_->expect_response(has_body);
}

std::vector<HttpStream::Event> HttpStream::feed(std::string_view bytes) {
  if (bytes.empty()) return {};  // http-parser would take that for the end of the stream
  if (!parser_->feed(bytes)) throw Undecodable("it is not HTTP/1.1");
  return parser_->take_events();
}

// A message that is cut short is no error: its sender may have died.
std::vector<HttpStream::Event> HttpStream::close() {
  parser_->finish();
  return parser_->take_events();
}

}  // namespace node::decoders
