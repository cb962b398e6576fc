// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/field_names.h"

#include <set>

#include "node/wire/rpc/mapping/vocabulary.h"

namespace node::rpc {
namespace {

using field::Entry, field::Quantity;

struct Synonyms {
  FieldName meaning;
  std::vector<std::string_view> words;  // the longer first, where one begins another
};

const std::vector<Synonyms>& words_of_raft() {
  static const std::vector<Synonyms> kWords{
      {{.quantity = Quantity::index},
       {"index", "indx", "idx", "ind", "position", "pos", "length", "len", "size"}},
      {{.quantity = Quantity::term}, {"term", "epoch"}},
      {{.entry = Entry::previous}, {"previous", "preceding", "prefix", "prior", "prev", "pre"}},
      {{.entry = Entry::last}, {"latest", "last"}},
      {{.entry = Entry::next}, {"next", "start", "first"}},
      {{.entry = Entry::committed}, {"committed", "commited", "commit"}},
      {{.entry = Entry::matched}, {"matched", "match", "acked", "ack"}},
      {{.entry = Entry::snapshot}, {"included", "include", "snapshot", "snap"}},
      {{.entry = Entry::some}, {"logs", "log", "entry"}},
      // These say whose number it is, and add nothing to its meaning.
      {{},
       {"current", "curr", "cur", "leaders", "leader", "candidates", "candidate", "follower",
        "voter", "sender", "peer", "node", "server", "my", "number", "num", "id", "c"}}};
  return kWords;
}

struct NameParts {
  std::set<Quantity> quantities;
  std::set<Entry> entries;
};

// Many names have no separators, so each way to cut the letters into words is tried.
std::optional<NameParts> parts_of(std::string_view letters) {
  constexpr std::size_t kMaxLetters = 40;
  if (letters.empty()) return NameParts{};
  if (letters.size() > kMaxLetters) return std::nullopt;
  for (const auto& [meaning, words] : words_of_raft()) {
    for (const std::string_view word : words) {
      if (!letters.starts_with(word)) continue;
      std::optional<NameParts> parts = parts_of(letters.substr(word.size()));
      if (!parts) continue;
      if (meaning.quantity != Quantity::unstated) parts->quantities.insert(meaning.quantity);
      if (meaning.entry != Entry::unstated) parts->entries.insert(meaning.entry);
      return parts;
    }
  }
  return std::nullopt;
}

Entry entry_among(std::set<Entry> entries) {
  if (entries.size() > 1) entries.erase(Entry::some);
  // As in lastIncludedIndex, last_committed and last_matched.
  const bool last_adds_nothing = entries.contains(Entry::snapshot) ||
                                 entries.contains(Entry::committed) ||
                                 entries.contains(Entry::matched);
  if (last_adds_nothing) entries.erase(Entry::last);
  if (entries.size() > 1) return Entry::several;
  return entries.empty() ? Entry::unstated : *entries.begin();
}

}  // namespace

std::optional<FieldName> raft_name_of(std::string_view path) {
  const std::string_view leaf = leaf_of(path);
  std::optional<NameParts> parts = parts_of(letters_of(leaf));
  if (!parts || (parts->quantities.empty() && parts->entries.empty())) return std::nullopt;

  // As in prev_log.index. Any other outer name is that of an envelope.
  const bool is_nested = leaf.size() < path.size();
  const std::string_view outer_path = is_nested ? path.substr(0, path.rfind('.')) : "";
  std::optional<NameParts> outer = parts_of(letters_of(leaf_of(outer_path)));
  if (outer && (outer->entries.contains(Entry::previous) || outer->entries.contains(Entry::last))) {
    parts->quantities.merge(outer->quantities);
    parts->entries.merge(outer->entries);
  }

  FieldName name{.entry = entry_among(parts->entries)};
  const bool implies_index = name.entry == Entry::committed || name.entry == Entry::matched;
  if (parts->quantities.size() == 1) name.quantity = *parts->quantities.begin();
  if (parts->quantities.empty() && implies_index) name.quantity = Quantity::index;
  return name;
}

}  // namespace node::rpc
