// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/watched_process.h"

#include <utility>

namespace node {
namespace {

constexpr std::size_t kMaxDriverReplyBytes = 40 << 20;

}  // namespace

WatchedProcess::WatchedProcess(const Plan& plan, Poller& poller, unsigned bit)
    : poller_(poller),
      has_protocol_(plan.options.errors == ProgramOptions::Errors::own_pipe),
      program_(plan.command, plan.folder, plan.options),
      tail_(plan.watched_texts, plan.fill) {
  poller_.add(program_.descriptor(), bit);
}

WatchedProcess::News WatchedProcess::read() {
  News news;
  const std::size_t searched = unread_.size();
  program_.exchange(has_protocol_ ? unread_ : news.log);
  if (has_protocol_) program_.read_errors(news.log);
  tail_.add(news.log);
  news.log_lines = lines_.lines_in(program_.end() ? news.log + '\n' : news.log);

  std::size_t from = 0;
  for (std::size_t end = unread_.find('\n', searched); end != std::string::npos;
       end = unread_.find('\n', from)) {
    if (end > from) news.replies.push_back(unread_.substr(from, end - from));
    from = end + 1;
  }
  unread_.erase(0, from);
  // It is truncated here, and so rejected as invalid JSON.
  if (unread_.size() > kMaxDriverReplyBytes) news.replies.push_back(std::exchange(unread_, {}));
  return news;
}

}  // namespace node
