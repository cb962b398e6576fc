// SPDX-License-Identifier: Apache-2.0
// The kind in a node's settings. It hides NodeKind, so that a new key of kind files rebuilds only
// the code that looks at kinds.
#pragma once

#include <memory>

namespace scenario {

struct NodeKind;

// Copies share one immutable kind. A reference to it is valid as long as one of them holds it.
class OptionalKind {
 public:
  OptionalKind& operator=(NodeKind kind);

  explicit operator bool() const { return kind_ != nullptr; }
  const NodeKind& operator*() const { return *kind_; }
  const NodeKind* operator->() const { return kind_.get(); }
  void reset() { kind_.reset(); }

  // Compares the kinds, not their addresses.
  bool operator==(const OptionalKind& other) const;

 private:
  std::shared_ptr<const NodeKind> kind_;
};

}  // namespace scenario
