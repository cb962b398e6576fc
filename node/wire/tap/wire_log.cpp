// SPDX-License-Identifier: Apache-2.0
#include "node/wire/tap/wire_log.h"

#include <fnmatch.h>

#include "node/wire/rpc/rpc_decoder.h"
#include "proxy/wire/parameters.h"

namespace node {
namespace {

constexpr std::size_t kMaxUnreported = 4096;

WireSeen summary_of(const WireMessage& message, raft::NodeId peer, bool is_sent) {
  return {peer,
          is_sent,
          static_cast<std::uint8_t>(message.type),
          message.likely_accepts(),
          {message.term},
          {message.log_index ? *message.log_index + message.entries.size() : 0},
          {message.entries.empty() ? message.log_term.value_or(0) : message.entries.back().term},
          {message.commit_index.value_or(0)},
          message.group};
}

}  // namespace

WireLog::WireLog(raft::NodeId self, const ServerSpec& spec, const ServerFolder& folder,
                 const ServerCommands& commands, BeginLine begin_line)
    : self_(self),
      spec_(spec.wire),
      folder_(folder),
      commands_(commands),
      begin_line_(std::move(begin_line)),
      syncs_(SyncCounter::open(spec.sync_counter)),
      tap_(self, spec_.port, [this](decoders::Link link) { return make_decoder(link); }),
      unlogged_mapping_(spec_.rpc.mapping) {}

std::unique_ptr<decoders::Decoder> WireLog::make_decoder(decoders::Link link) {
  if (!spec_.decoder.empty() && !external_) external_.emplace(commands_.decoder());
  if (!external_ && !built_in_)
    built_in_ = spec_.uses_rpc() ? rpc::rpc_decoders(spec_.rpc)
                                 : decoders::built_in(spec_.protocol, commands_.layout());
  return decoders::behind_preamble(spec_.first_byte,
                                   external_ ? external_->open_connection() : built_in_(link));
}

proxy::Carried WireLog::on_packet(const Packet& packet, std::string_view bytes, raft::Time now) {
  constexpr std::chrono::seconds kTotalsInterval{1};
  if (!tap_.concerns(packet)) return {};
  // Before the decoder runs, which may take longer than the sync that an early reply has skipped.
  const SyncCounter::Marks marks = syncs_ ? syncs_->marks() : SyncCounter::Marks{};
  log_syncs();
  const std::string_view data = tcp_data(packet, bytes);
  WireTap::News news = tap_.on_packet(packet, data, now);
  proxy::Carried carried{.seq = packet.tcp->seq, .size = static_cast<std::uint16_t>(data.size())};
  if (news.snapshot_term) carried.add(label_of({WireType::install_snapshot, *news.snapshot_term}));
  const bool is_sent = packet.src == self_;
  const raft::NodeId peer = is_sent ? packet.dst : packet.src;
  if (!news.learned.empty()) {
    unlogged_mapping_ = news.learned;
    log_totals();
  }
  std::uint64_t number = news.earlier_messages;
  for (WireMessage& message : news.messages) {
    if (!is_sent) message.quote.clear();  // only its sender answers for a message
    const bool promises = is_sent && (message.acknowledges() || message.grants_vote());
    if (promises) look_for_log();
    progress_.on_message(message, peer, is_sent);
    if (::fnmatch(spec_.main_group.c_str(), message.group.c_str(), 0) == 0) {
      carried.add(label_of(message));
      role_.on_message(message, peer, is_sent);
      if (seen_.size() >= kMaxUnreported) seen_.pop_front();
      seen_.push_back(summary_of(message, peer, is_sent));
      // The steps would take it for a rejection.
      if (is_sent && !message.question.empty())
        seen_.push_back({peer, is_sent, WireSeen::kUndecoded, false, {}, {}, {}, {}});
    }
    proxy::JsonLine line = begin_line_("wire_message", squall::json_value(message.type));
    line.field(is_sent ? "dst" : "src", node_name(peer));
    const bool asks_for_promise =
        !is_sent && (message.type == WireType::request_vote || !message.entries.empty());
    if (syncs_ && asks_for_promise) line.field("written", marks.written);
    if (syncs_ && promises) line.field("durable", marks.durable);
    if (!is_sent && news.is_closing) line.field("after_close", true);
    line.field("connection", news.connection).field("number", ++number).begin_object("message");
    append_fields(line, message);
    line.end_object().end_line();
  }
  if (!news.is_other_protocol) (news.problem.empty() ? decoded_ : undecoded_) += news.bytes;
  const bool is_first_problem = problem_.empty() && !news.problem.empty();
  if (is_first_problem) {
    problem_ = news.problem;
    seen_.push_back({peer, is_sent, WireSeen::kUndecoded, false, {}, {}, {}, {}});
  }
  if (is_first_problem || (now >= totals_due_ && decoded_ + undecoded_ > 0)) {
    totals_due_ = now + kTotalsInterval;
    log_totals();
  }
  return carried;
}

void WireLog::flush() {
  log_syncs();
  log_totals();
}

std::optional<LogProgress> WireLog::progress() const {
  if (!problem_.empty() || !progress_.is_known()) return std::nullopt;
  return LogProgress{progress_.held(), progress_.gains(), progress_.led_term(),
                     progress_.has_acknowledged()};
}

// A server whose log is not where its kind says would seem never to sync. One that has written no
// file anywhere has no log, and its missing syncs are judged.
void WireLog::look_for_log() {
  if (std::exchange(has_looked_for_log_, true) || logged_syncs_ > 0 || !syncs_) return;
  const bool has_files = folder_.has_file({});
  const FilesElsewhere elsewhere = syncs_->elsewhere();
  if (has_files && !folder_.has_file(spec_.log_files)) {
    why_no_syncs_ = "no file in {state} matches `log_files`";
  } else if (elsewhere == FilesElsewhere::synced ||
             (elsewhere == FilesElsewhere::written && !has_files)) {
    why_no_syncs_ = "the server keeps its files outside {state}";
  } else {
    return;
  }
  syncs_.reset();
  log_totals();
}

// The count goes on across restarts, so that a kill hides no sync.
void WireLog::log_syncs() {
  const std::uint64_t count = syncs_ ? syncs_->count() : 0;
  if (count == logged_syncs_) return;
  begin_line_("log_synced", "has synced its log")
      .field("syncs", count)
      .field("first_us", syncs_->time_after(logged_syncs_).count())
      .end_line();
  logged_syncs_ = count;
}

void WireLog::log_totals() {
  proxy::JsonLine line = begin_line_("wire_totals", "has its traffic decoded");
  line.field("decoded", std::exchange(decoded_, 0))
      .field("undecoded", std::exchange(undecoded_, 0));
  line.field("sees_syncs", syncs_ != nullptr);
  line.field("built_in", spec_.protocol != WireSpec::Protocol::none);
  if (!unlogged_mapping_.empty()) {
    line.field("framing", spec_.rpc.framing).field("encoding", spec_.rpc.encoding);
    line.begin_object("mapping");
    for (const auto& [type, roles] : std::exchange(unlogged_mapping_, {})) {
      line.begin_object(type);
      for (const auto& [role, selector] : roles)
        line.field(role, selector);
      line.end_object();
    }
    line.end_object();
  }
  if (syncs_ == nullptr) line.field("why_no_syncs", why_no_syncs_);
  if (!problem_.empty()) line.field("problem", problem_);
  line.end_line();
}

}  // namespace node
