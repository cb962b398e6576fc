// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/value_chains.h"

#include <algorithm>
#include <functional>

namespace linearizability {
namespace {

constexpr std::size_t kTokenSizes =
    64;  // distinct lengths of appended strings; a key with more is left to the search

bool reveals_state(const Operation& op) {
  return (op.kind == Kind::read && op.outcome == Outcome::ok) || op.outcome == Outcome::cas_failed;
}
bool cas_succeeded(const Operation& op) {
  return op.kind == Kind::cas && op.outcome == Outcome::ok;
}

}  // namespace

ValueChains::ValueChains(const History& history, std::span<const OpIndex> operations)
    : next_reader(operations.size(), kNone),
      in_chain(operations.size()),
      history_(history),
      operations_(operations),
      state_of_value_(operations.size()) {
  collect_operations();
  if (verdict != Verdict::linearizable) return;
  resolve_origins();
  link_chains();
  if (verdict == Verdict::linearizable) find_cycle();
}

void ValueChains::reject(const char* why, std::initializer_list<std::uint32_t> operations) {
  verdict = Verdict::not_linearizable;
  rule = why;
  offending = operations;
}

std::uint32_t ValueChains::state_of(Value value) {
  const auto fresh = static_cast<std::uint32_t>(states.size());
  const std::uint32_t state = state_of_value_.find_or_insert(value, fresh);
  if (state == fresh) {
    states.emplace_back().text = history_.values.at(value);
    writers_.emplace_back();
  }
  return state;
}

// Goes backwards, so that each list of readers ends up sorted by call.
void ValueChains::collect_operations() {
  state_of(history_.initial);
  for (auto i = static_cast<std::uint32_t>(operations_.size()); i-- > 0;) {
    const Operation& op = at(i);
    if (op.kind == Kind::write || op.kind == Kind::cas) {
      // A failed cas writes nothing. A cas that writes the value it expects is a read.
      const bool writes = op.kind == Kind::write || (op.mutates() && op.argument != op.expected);
      if (op.kind == Kind::cas) writers_[state_of(op.expected)].observed |= op.mutates();
      if (writes) {
        Writers& writers = writers_[state_of(op.argument)];
        writers.first = i;
        ++writers.count;
      }
    } else if (op.kind == Kind::append && !add_token(i)) {
      verdict = Verdict::not_applicable;
      return;
    }
    const bool reads = reveals_state(op) || (cas_succeeded(op) && op.argument == op.expected);
    if (!reads) continue;
    if (op.outcome == Outcome::cas_failed && op.output == op.expected) {
      reject("a compare-and-set failed although it found the expected value", {i});
      return;
    }
    const std::uint32_t state = state_of(cas_succeeded(op) ? op.expected : op.output);
    writers_[state].observed = true;
    next_reader[i] = states[state].first_reader;
    states[state].first_reader = i;
  }
}

// Returns false if zones do not apply: an appended empty string leaves no trace in later values.
bool ValueChains::add_token(std::uint32_t operation) {
  const std::string_view text = history_.values.at(at(operation).argument);
  if (text.empty()) return !at(operation).completed();
  const auto fresh = static_cast<std::uint32_t>(tokens_.size());
  const std::uint32_t token =
      token_of_text_.find_or_insert(std::hash<std::string_view>()(text), fresh);
  if (token == fresh) {
    tokens_.push_back({text, operation, 0});
    if (std::find(token_sizes_.begin(), token_sizes_.end(), text.size()) == token_sizes_.end()) {
      token_sizes_.push_back(text.size());
    }
  }
  if (tokens_[token].text != text) return false;  // a hash collision
  ++tokens_[token].count;
  return token_sizes_.size() <= kTokenSizes;
}

// In sorted order, the strings that have a string s as a prefix directly follow s. So the known
// values that are prefixes of the current one form a stack, with the longest on top.
void ValueChains::resolve_origins() {
  const auto values = static_cast<std::uint32_t>(states.size());
  if (tokens_.empty()) {
    for (std::uint32_t state = 0; state < values; ++state) {
      if (writers_[state].observed) find_origin(state);
    }
    return;
  }
  std::vector<std::uint32_t> sorted(values);
  for (std::uint32_t state = 0; state < values; ++state)
    sorted[state] = state;
  std::sort(sorted.begin(), sorted.end(),
            [this](std::uint32_t a, std::uint32_t b) { return states[a].text < states[b].text; });
  std::vector<std::uint32_t> prefixes;
  for (const std::uint32_t state : sorted) {
    const std::string_view text = states[state].text;
    while (!prefixes.empty() && !text.starts_with(states[prefixes.back()].text)) {
      prefixes.pop_back();
    }
    prefixes.push_back(state);
    if (writers_[state].observed) resolve_chain(state, prefixes);
  }
}

// Walks from a value to the values it is built on, until it reaches the beginning of the chain or a
// value that is resolved already. `prefixes` holds the known values that are prefixes of this one,
// the value itself last.
void ValueChains::resolve_chain(std::uint32_t state, const std::vector<std::uint32_t>& prefixes) {
  std::size_t shorter = prefixes.size() - 1;  // the longest prefix not longer than the state
  while (states[state].origin == Origin::unresolved) {
    const std::uint32_t before = find_origin(state);
    if (before == kNone) return;
    const std::string_view text = states[before].text;
    while (shorter > 0 && states[prefixes[shorter]].text.size() > text.size())
      --shorter;
    if (states[prefixes[shorter]].text.size() == text.size()) {
      states[state].parent = prefixes[shorter];
      states.pop_back();
    } else {
      states[state].parent = before;
    }
    state = states[state].parent;
  }
}

// Finds the only possible origin of a value. If that is an append, returns a new state for the
// value before the append, else kNone.
std::uint32_t ValueChains::find_origin(std::uint32_t state) {
  const std::string_view text = states[state].text;
  Writers writers;
  if (state < writers_.size()) writers = writers_[state];
  Token token;
  std::uint32_t appends = 0;
  const bool stripped = match_last_append(text, token, appends);
  const bool initial = text == history_.values.at(history_.initial);
  const std::uint32_t origins = writers.count + appends + (initial ? 1 : 0);
  State& it = states[state];
  if (origins != 1) {
    it.origin = origins == 0 ? Origin::unexplained : Origin::ambiguous;
  } else if (stripped) {
    it.origin = Origin::appended;
    it.producer = token.first;
    states.emplace_back().text = text.substr(0, text.size() - token.text.size());
    return static_cast<std::uint32_t>(states.size() - 1);
  } else if (initial) {
    it.origin = Origin::initial;
  } else {
    const Operation& writer = at(writers.first);
    it.producer = writers.first;
    it.origin = writer.kind == Kind::write ? Origin::written : Origin::swapped;
    if (writer.kind == Kind::cas) it.parent = state_of(writer.expected);
  }
  return kNone;
}

bool ValueChains::match_last_append(std::string_view text, Token& found,
                                    std::uint32_t& matches) const {
  for (const std::size_t size : token_sizes_) {
    if (size > text.size()) continue;
    const std::string_view end = text.substr(text.size() - size);
    const std::uint32_t token = token_of_text_.find(std::hash<std::string_view>()(end));
    if (token == kNone || tokens_[token].text != end) continue;
    found = tokens_[token];
    matches += found.count;
  }
  return matches > 0;
}

void ValueChains::link_chains() {
  const std::size_t values = states.size();
  for (std::uint32_t state = 0; state < values && verdict == Verdict::linearizable; ++state) {
    if (states[state].first_reader != kNone) mark_held(state, states[state].first_reader);
  }
  for (std::uint32_t i = 0; i < operations_.size() && verdict == Verdict::linearizable; ++i) {
    if (cas_succeeded(at(i)) && at(i).argument != at(i).expected) link_cas(i);
  }
}

// A successful cas proves that its expected value existed, so it belongs to that value's chain even
// if no operation observed the value that it wrote.
void ValueChains::link_cas(std::uint32_t operation) {
  mark_held(state_of(at(operation).expected), operation);
  if (verdict != Verdict::linearizable) return;
  std::uint32_t state = state_of(at(operation).argument);
  if (states[state].origin == Origin::unresolved) {
    const std::string_view text = states[state].text;
    state = static_cast<std::uint32_t>(states.size());
    State& it = states.emplace_back();
    it.text = text;
    it.origin = Origin::swapped;
    it.producer = operation;
    it.parent = state_of(at(operation).expected);
  }
  if (states[state].origin == Origin::ambiguous) {
    verdict = Verdict::not_applicable;
    return;
  }
  mark_held(state, operation);
}

// Records that the value existed, and so did all values that it is built on.
void ValueChains::mark_held(std::uint32_t state, std::uint32_t observer) {
  while (states[state].observer == kNone) {
    State& it = states[state];
    it.observer = observer;
    if (it.origin == Origin::ambiguous) {
      verdict = Verdict::not_applicable;
      return;
    }
    if (it.origin == Origin::unexplained) {
      reject("an operation observed a value that no successful or open operation wrote",
             {observer});
      return;
    }
    if (it.origin == Origin::initial) return;
    if (in_chain[it.producer]) {
      reject("one append or compare-and-set would have to follow two different values",
             {it.producer, observer});
      return;
    }
    in_chain[it.producer] = true;
    if (it.origin == Origin::written) return;
    State& parent = states[it.parent];
    if (parent.child != kNone) {
      const State& other = states[parent.child];
      reject("two operations would have to directly follow the same value",
             {other.producer, it.producer, other.observer, observer});
      return;
    }
    parent.child = state;
    state = it.parent;
  }
}

// Every state that existed follows another one or begins a chain. States that no chain reaches form
// a cycle.
void ValueChains::find_cycle() {
  std::vector<bool> reached(states.size());
  for (std::uint32_t first = 0; first < states.size(); ++first) {
    if (states[first].observer == kNone || !states[first].starts_chain()) continue;
    for (std::uint32_t state = first; state != kNone; state = states[state].child) {
      reached[state] = true;
    }
  }
  for (std::uint32_t state = 0; state < states.size(); ++state) {
    if (states[state].observer == kNone || reached[state]) continue;
    reject("compare-and-sets need each other's effects in a cycle",
           {states[state].producer, states[states[state].parent].producer});
    return;
  }
}

}  // namespace linearizability
