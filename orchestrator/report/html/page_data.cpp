// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/html/page_data.h"

#include <algorithm>

#include "node/protocol/requests.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/json/json_record.h"
#include "orchestrator/replay/service.h"
#include "orchestrator/report/html/table.h"
#include "orchestrator/report/html/workload_picture.h"
#include "orchestrator/report/operation_text.h"
#include "orchestrator/report/sentence.h"
#include "orchestrator/text/printable.h"
#include "orchestrator/workloads/workload.h"
#include "proxy/wire/utf8.h"

namespace report {
namespace {

constexpr std::size_t kMostPlainRows = 10'000;

template <class... Details>
bool has_detail(const evidence::NodeEvent& event) {
  return (std::holds_alternative<Details>(event.detail) || ...);
}

// Values grow with each append, so their ends differ.
std::string quoted_end(const std::string& value) {
  return '"' + printable(evidence::telling_part(value, 24)) + '"';
}

std::string invocation_text(const evidence::Operation& event) {
  std::string text = event.verb();
  if (shape_of(event.op).has_key()) text += ' ' + printable(evidence::in_quotes(event.key));
  if (!node::is_of_register(event.op)) {
    const std::string fields = fields_text(event);
    return fields.empty() ? text : text + ' ' + printable(fields);
  }
  if (event.op == node::OpKind::cas) text += ' ' + quoted_end(event.expected) + " to";
  if (event.op != node::OpKind::get && !event.deletes) text += ' ' + quoted_end(event.value);
  return text;
}

}  // namespace

PageData::PageData(std::string_view result, const PageOptions& options) : options_(options) {
  json::JsonRecord record;
  if (!record.parse(result)) return;
  result_ = result.substr(0, result.rfind('}') + 1);
  for (auto clue = record.root().field("why").first(); clue; clue = clue.next()) {
    if (const auto file = evidence::file_from(clue.field("file").text().value_or("")))
      proof_.insert({*file, static_cast<std::uint32_t>(clue.field("line").number().value_or(0))});
  }
  for (auto check = record.root().field("checks").first(); check; check = check.next()) {
    bool is_first = true;
    for (auto line = check.field("lines").first(); line; line = line.next()) {
      const auto file = evidence::file_from(line.field("file").text().value_or(""));
      if (!file) continue;
      const auto number = static_cast<std::uint32_t>(line.field("line").number().value_or(0));
      proof_.insert({*file, number});
      if (std::exchange(is_first, false)) wrong_steps_.insert({*file, number});
    }
  }
}

void PageData::add(const LogEvent& event) {
  if (!start_) start_ = time_of(event);
  now_ = std::max(now_, (time_of(event) - *start_).count());
  if (!options_.focus && wrong_steps_.contains(where_of(event))) {
    options_.focus = raft::Duration(now_);
  }
  const WireRoles::Told told = roles_.on_event(event);
  const std::size_t earlier_rows = events_.size();
  std::visit([this](const auto* e) { on(*e); }, told.event);
  if (told.newer != nullptr && events_.size() > earlier_rows) {
    events_.back().role = told.newer->role;
    events_.back().term = told.newer->term;
  }
  narrator_.on_event(told.event);
  if (told.change != nullptr) on(*told.change);
  record_workload(event);
  const std::size_t rows = events_.size() + messages_.size() + operations_.size();
  if (!details_to_ && rows > kept_ + options_.most_details) make_room();
}

// The first event names the workload. That of registers has no picture, and costs nothing here.
void PageData::record_workload(const LogEvent& event) {
  const auto* fault = std::get_if<const evidence::FaultEvent*>(&event);
  const bool begins = fault && std::holds_alternative<evidence::RunStarted>((*fault)->detail);
  if (begins) {
    const unsigned offers = std::get<evidence::RunStarted>((*fault)->detail).offers();
    has_replicas_ = (offers & evidence::offer::kReplicas) != 0;
  }
  const bool has_workload = !workload_.record().workload.empty();
  if (!begins && !has_workload && !has_replicas_) return;
  if (fault != nullptr) {
    replicas_.on_fault(**fault);
    workload_.on_fault(**fault);
  } else if (const auto* operation = std::get_if<const evidence::Operation*>(&event)) {
    if (has_workload) workload_.on_operation(**operation);
  } else if (const auto* of_node = std::get_if<const evidence::NodeEvent*>(&event)) {
    replicas_.on_node(**of_node);
    workload_.on_node(**of_node);
  } else {
    workload_.on_network(*std::get<const evidence::NetworkEvent*>(event));
  }
}

void PageData::limit_to(raft::Duration from, raft::Duration to) {
  details_from_ = from.count();
  limit_ = to.count();
}

void PageData::extend_to(raft::Time now) {
  if (start_) end_ = (now - *start_).count();
}

// Forgets the oldest quarter of the details, or collects no more if the focus is in the older half.
void PageData::make_room() {
  const std::int64_t quarter = (now_ - details_from_) / 4 + 1;
  if (options_.focus && options_.focus->count() < details_from_ + 2 * quarter) {
    details_to_ = now_;
    return;
  }
  details_from_ += quarter;
  messages_.forget_before(details_from_);
  kept_ = 0;
  const auto is_forgotten = [this](const auto& row) {
    if (row.at >= details_from_) return false;
    kept_ += row.is_detail ? 0 : 1;
    return row.is_detail;
  };
  std::erase_if(events_, is_forgotten);
  std::erase_if(operations_, is_forgotten);
  std::erase_if(unsent_, [this](const auto& one) { return one.until.count() < details_from_; });
}

void PageData::on(const evidence::NodeEvent& event) {
  using namespace evidence;
  NodePicture& picture = pictures_[event.node];
  const std::optional<raft::Duration> waited = picture.on_event(event);
  EventRow row;
  const auto* wire = std::get_if<OnWire>(&event.detail);
  if (wire && !details_to_) row.message = messages_.on_wire(now_, event, *wire);
  if (event.is_of_wire() && !proof_.contains(event.where)) return;
  row.is_detail = has_detail<EntriesAppended, Persisted, CommitAdvanced, Applied, ReadServed,
                             AppendRejected, ProgressChanged, Discarded, Printed, MessageSent,
                             ReplicaSample, NamedLeader, NamedMembers>(event) &&
                  !proof_.contains(event.where);
  if (row.is_detail && details_to_) return;
  const auto* cause = std::get_if<MessageCause>(&event.cause);
  if (cause && !details_to_) row.message = messages_.on_received(now_, event.node, *cause);
  if (waited) row.took = waited->count();
  if (const auto* stalled = std::get_if<Stalled>(&event.detail)) row.took = stalled->late_us;
  if (const auto* timer = std::get_if<TimedOut>(&event.detail)) row.took = timer->waited.count();
  row.at = now_;
  row.term = picture.term().value;
  row.log_index = picture.log_index().value;
  row.commit_index = picture.commit_index().value;
  row.terms = static_cast<std::uint32_t>(picture.terms().size() - 1);
  row.node = static_cast<std::uint32_t>(event.node.value);
  row.line = event.where.line;
  // A node's last output is what the node itself has printed.
  const auto* printed = std::get_if<Printed>(&event.detail);
  const bool is_of_driver =
      printed && (printed->facts.type == node::LineType::driver_error ||
                  printed->facts.type == node::LineType::driver_errors_omitted);
  row.kind = kinds_.number(is_of_driver ? "driver_error" : event.name);
  row.role = event.role;
  row.cause = static_cast<std::uint8_t>(event.cause.index());
  row.text = narrator_.describe(&event).text;
  events_.push_back(std::move(row));
}

void PageData::on(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  const std::uint32_t client = clients_.number(printable(event.client));
  if (event.phase != Phase::invoke && !open_.contains(client)) return;
  OperationRow& row = open_[client];
  if (proof_.contains(event.where)) row.is_detail = false;
  row.sent_to = event.node.value;
  if (event.phase == Phase::invoke) {
    row.at = now_;
    row.client = client;
    row.request = event.request;
    row.line = event.where.line;
    row.text = invocation_text(event);
    const bool is_measured = replay::is_of_workload(event.client) &&
                             (event.due || !is_finishing_) &&
                             workloads::class_of({event.op, event.key, event.value, {}});
    if (is_measured) row.waited = (event.at - event.due.value_or(event.at)).count();
    return;
  }
  row.is_answered = replay::is_answer(event);
  if (event.error == node::ClientError::malformed) row.waited = -1;
  for (const evidence::Arrivals& due : event.unsent) {
    if (row.waited >= 0 && !details_to_)
      unsent_.push_back({{due.first - *start_, due.interval, due.count}, raft::Time(now_)});
  }
  const bool reads =
      event.op == node::OpKind::get || (event.op == node::OpKind::cas && !event.swapped);
  if (event.phase == Phase::ok && reads)
    row.text += " finds " + (event.value.empty() ? "no value" : quoted_end(event.value));
  const std::string reply = node::is_of_register(event.op) ? "" : printable(fields_text(event));
  // The reply of a transaction repeats its steps.
  if (!reply.empty())
    row.text = shape_of(event.op).reply == node::Returns::steps ? "txn " + reply
                                                                : row.text + " gets " + reply;
  if (event.error)
    row.text += " (" + error_text(event, narrator_.offers()) + narrator_.driver_text(event) + ')';
  if (event.log_index) row.log_index = static_cast<std::int64_t>(event.log_index->value);
  row.took = now_ - row.at;
  row.outcome = event.phase;
  if (event.phase == Phase::ok) row.node = event.node.value;
  row.end_line = event.where.line;
  if (!row.is_detail || !details_to_) operations_.push_back(std::move(row));
  open_.erase(client);
}

void PageData::on(const evidence::NetworkEvent& event) {
  const auto* message = std::get_if<evidence::MessageEvent>(&event.detail);
  if (message && !details_to_ && message->src != raft::NodeId{} && message->dst != raft::NodeId{}) {
    messages_.on_network(now_, event.name, printable(narrator_.type_of(*message)), *message);
  }
  const auto* capped = std::get_if<evidence::Capped>(&event.detail);
  const bool ends_deliveries =
      capped && capped->lines == "forwarded" && narrator_.has_seen_delivery();
  if (const auto* stalled = std::get_if<evidence::Stalled>(&event.detail)) {
    begin_mark(&event).field("late_us", stalled->late_us).end_line();
  } else if (ends_deliveries || proof_.contains(event.where)) {
    begin_mark(&event).end_line();
  }
}

void PageData::on(const evidence::FaultEvent& event) {
  if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail)) {
    nodes_ = run->nodes;
    settings_ = run->settings;
    if (!run->is_squall_node()) system_ = printable(run->system.empty() ? run->kind : run->system);
  }
  is_finishing_ = is_finishing_ || std::holds_alternative<evidence::Finishing>(event.detail);
  proxy::JsonLine mark = begin_mark(&event);
  std::visit(
      [&](const auto& detail) {
        if constexpr (requires { detail.node.value; }) mark.field("node", detail.node.value);
        if constexpr (requires { detail.incarnation; }) mark.field("inc", detail.incarnation);
        if constexpr (requires { detail.id; }) mark.field("id", detail.id);
        if constexpr (requires { detail.late_us; }) mark.field("late_us", detail.late_us);
      },
      event.detail);
  if (const auto* news = std::get_if<evidence::TestEvent>(&event.detail)) {
    const node::TestCase& test = news->report.test;
    mark.field("number", news->report.id).field("what", name_of(news->report.what));
    if (node::is_about_step(news->report.what)) mark.field("name", printable(test.name));
    if (news->report.what == node::TestNews::case_ended)
      mark.field("name", printable(test.name))
          .field("outcome", name_of(test.outcome))
          .field("took", test.took_us);
    if (test.ended_us > 0) mark.field("ended", (raft::Time(test.ended_us) - *start_).count());
  }
  if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
    mark.field("fault", fault->fault).field("lasts", fault->traits().lasts());
    mark.field("holds_up", fault->traits().holds_up());
    mark.begin_array("nodes");
    for (const raft::NodeId node : fault->targets)
      mark.element(node.value);
    mark.end_array();
  }
  mark.end_line();
}

proxy::JsonLine PageData::begin_mark(const LogEvent& event) {
  if (!marks_.empty()) marks_.back() = ',';  // in place of the newline
  proxy::JsonLine mark(marks_);
  mark.field("at", now_).field("event", name_of_event(event));
  mark.field("file", evidence::file_name(where_of(event).file)).field("line", where_of(event).line);
  mark.field("text", narrator_.describe(event).text);
  return mark;
}

void PageData::write_events(proxy::JsonLine& json, bool packed) const {
  using Delta = TableWriter::Delta;
  const auto of = [this](auto member) {
    return [this, member](std::size_t i) { return static_cast<std::int64_t>(events_[i].*member); };
  };
  kinds_.write(json, "kinds");
  TableWriter table(json, "events", events_.size(), packed);
  table.groups("node", of(&EventRow::node));
  table.numbers("at", Delta::row, of(&EventRow::at));
  table.numbers("line", Delta::group, of(&EventRow::line));
  table.numbers("kind", Delta::none, of(&EventRow::kind));
  table.numbers("role", Delta::group, of(&EventRow::role));
  table.numbers("term", Delta::group, of(&EventRow::term));
  table.numbers("log_index", Delta::group, of(&EventRow::log_index));
  table.numbers("commit_index", Delta::group, of(&EventRow::commit_index));
  table.numbers("terms", Delta::group, of(&EventRow::terms));
  table.numbers("cause", Delta::none, of(&EventRow::cause));
  table.numbers("took", Delta::none, of(&EventRow::took));
  table.numbers("message", Delta::row,
                [this](std::size_t i) { return messages_.row_of(events_[i].message); });
  table.texts("text", [this](std::size_t i) { return std::string_view(events_[i].text); });
  table.end();
}

void PageData::write_operations(proxy::JsonLine& json, bool packed) const {
  using Delta = TableWriter::Delta;
  std::vector<const OperationRow*> rows;
  for (const OperationRow& row : operations_)
    rows.push_back(&row);
  const bool has_unread_answers = limit_ < now_;
  for (const auto& [client, row] : open_)
    if (!has_unread_answers) rows.push_back(&row);
  std::sort(rows.begin(), rows.end(), [](auto* a, auto* b) { return a->line < b->line; });
  const auto of = [&rows](auto member) {
    return [&rows, member](std::size_t i) { return static_cast<std::int64_t>(rows[i]->*member); };
  };
  clients_.write(json, "clients");
  TableWriter table(json, "operations", rows.size(), packed);
  table.groups("client", of(&OperationRow::client));
  table.numbers("request", Delta::group, of(&OperationRow::request));
  table.numbers("at", Delta::row, of(&OperationRow::at));
  table.numbers("took", Delta::none, of(&OperationRow::took));
  table.numbers("waited", Delta::none, of(&OperationRow::waited));
  table.numbers("answered", Delta::none, of(&OperationRow::is_answered));
  table.numbers("outcome", Delta::none, of(&OperationRow::outcome));
  table.numbers("node", Delta::none, of(&OperationRow::node));
  table.numbers("sent_to", Delta::none, of(&OperationRow::sent_to));
  table.numbers("log_index", Delta::row, of(&OperationRow::log_index));
  table.numbers("line", Delta::row, of(&OperationRow::line));
  table.numbers("end_line", Delta::row, of(&OperationRow::end_line));
  table.texts("text", [&](std::size_t i) { return std::string_view(rows[i]->text); });
  table.end();
}

void PageData::write_unsent(proxy::JsonLine& json) const {
  json.begin_array("unsent");
  for (const replay::Unsent& one : unsent_) {
    json.begin_array().element(one.due.first.count()).element(one.due.interval.count());
    json.element(one.due.count).element(one.until.count()).end_array();
  }
  json.end_array();
}

void PageData::write_terms(proxy::JsonLine& json) const {
  json.begin_object("terms");
  for (const auto& [id, picture] : pictures_) {
    json.begin_array(node::node_name(id));
    for (const NodePicture::Terms& version : picture.terms()) {
      json.begin_array();
      for (const auto& [first, term] : version)
        json.begin_array().element(first.value).element(term.value).end_array();
      json.end_array();
    }
    json.end_array();
  }
  json.end_object();
}

void PageData::mask_tables(const Secrets& secrets) {
  if (secrets.empty()) return;
  for (EventRow& row : events_)
    row.text = secrets.masked(row.text);
  for (OperationRow& row : operations_)
    row.text = secrets.masked(row.text);
}

std::string PageData::json(const std::vector<std::string>& damage) const {
  const bool packed =
      !options_.plain && events_.size() + messages_.size() + operations_.size() > kMostPlainRows;
  const std::int64_t duration = std::max(now_, end_);
  std::string out;
  proxy::JsonLine line(out);
  line.field("squall", 1).raw("result", result_).field("nodes", nodes_).field("duration", duration);
  line.field("system", system_).array("settings", settings_, [](const std::string& one) {
    return printable(one);
  });
  if (!folder_.empty()) line.field("folder", printable(folder_));
  if (limit_ != INT64_MAX) line.field("events_until", limit_);
  line.begin_array("details")
      .element(details_from_)
      .element(details_to_.value_or(std::min(limit_, duration)));
  line.end_array().begin_array("damage");
  for (const std::string& text : damage)
    line.element(printable(text));
  line.end_array().begin_array("server_errors");
  for (const std::string& text : server_errors_)
    line.element(text);
  line.end_array().raw("marks", '[' + marks_.substr(0, marks_.rfind('\n')) + ']');
  write_terms(line);
  write_events(line, packed);
  messages_.write(line, packed);
  write_operations(line, packed);
  write_unsent(line);
  TableWriter resources(line, "resources", resources_.size(), /*packed=*/false);
  for (const evidence::ResourceColumn& column : evidence::kResourceColumns) {
    resources.numbers(column.name, TableWriter::Delta::none,
                      [&](std::size_t i) { return resources_[i].*column.value; });
  }
  resources.end();
  const replay::Incidents& incidents = workload_.record().incidents;
  write_picture(line, "workload", picture_of(workload_.record()), incidents.start(),
                options_.plain);
  write_picture(line, "replicas", picture_of(replicas_.compare(incidents), incidents),
                incidents.start(), options_.plain);
  line.end_line();
  return out;
}

}  // namespace report
