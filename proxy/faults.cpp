// SPDX-License-Identifier: Apache-2.0
#include "proxy/faults.h"

#include <algorithm>
#include <cmath>
#include <numbers>

#include "proxy/effect.h"

namespace proxy {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;

constexpr double kNanosecondsPerSecond = 1e9;

Duration rounded(double microseconds) {
  constexpr double kMost = 24.0 * kMaxDelay.count();  // for the tail of a distribution
  return Duration(std::llround(std::clamp(microseconds, 0.0, kMost)));
}

bool happens(double percent, const Draws& draws, std::uint64_t draw = 0) {
  return draws.uniform(draw) * 100.0 < percent;
}

// A whole number from 0 to bound - 1.
std::int64_t below(std::int64_t bound, const Draws& draws, std::uint64_t draw) {
  return static_cast<std::int64_t>(draws.uniform(draw) * static_cast<double>(bound));
}

// The next of a row of normal variates with this correlation from one to the next.
double correlated_normal(double correlation, const Draws& draws, LinkMemory& memory) {
  const double own = memory.messages == 0 ? 1 : std::sqrt(1 - correlation * correlation);
  memory.normal = correlation * memory.normal + own * draws.normal();
  return memory.normal;
}

// The distribution function of the normal distribution: turns a normal variate into a uniform one.
double share_below(double normal) {
  return 0.5 * std::erfc(-normal / std::numbers::sqrt2);
}

// A Pareto variate of shape 3, scaled to mean 0 and standard deviation 1.
double pareto(double uniform) {
  constexpr double kMean = 1.5;
  constexpr double kDeviation = std::numbers::sqrt3 / 2;
  return (1 / std::cbrt(1 - uniform) - kMean) / kDeviation;
}

Effect effect(const Delay& delay, const Passage& message, LinkMemory& memory) {
  const auto latency = static_cast<double>(delay.latency.count());
  const auto jitter = static_cast<double>(delay.jitter.count());
  const bool correlated = delay.correlation > 0;
  const auto normal = [&] {
    return correlated ? correlated_normal(delay.correlation / 100, message.draws, memory)
                      : message.draws.normal();
  };
  const auto uniform = [&] {
    return correlated ? share_below(normal()) : message.draws.uniform(0);
  };
  switch (delay.distribution) {
    case Distribution::constant:
      return {.delay = delay.latency};
    case Distribution::uniform:
      return {.delay = rounded(latency + jitter * (2 * uniform() - 1))};
    case Distribution::normal:
      return {.delay = rounded(latency + jitter * normal())};
    case Distribution::pareto:
      return {.delay = rounded(latency + jitter * pareto(uniform()))};
    case Distribution::exponential:
      return {.delay = rounded(-latency * std::log1p(-uniform()))};
  }
  return {};
}

// The chance that a message is lost, given the fate of the one before. A burst ends with each
// message with probability 1 / burst; the chance that one begins follows from the share of lost
// messages.
double chance_of_loss(const Loss& loss, const LinkMemory& memory) {
  const double share = loss.percent / 100;
  if (loss.burst == 0 || memory.messages == 0) return share;
  const double end = 1 / static_cast<double>(loss.burst);
  return memory.losing ? 1 - end : end * share / (1 - share);
}

Effect effect(const Loss& loss, const Passage& message, LinkMemory& memory) {
  memory.losing = message.draws.uniform(0) < chance_of_loss(loss, memory);
  if (!memory.losing) return {};
  return {.dropped = DropReason::loss};
}

Effect effect(const Duplicate& duplicate, const Passage& message, LinkMemory&) {
  if (!happens(duplicate.percent, message.draws)) return {};
  return {.copy = duplicate.latency};
}

Effect effect(const Reorder& reorder, const Passage& message, LinkMemory& memory) {
  if (++memory.since_overtaking < reorder.gap || !happens(reorder.percent, message.draws))
    return {.delay = reorder.latency};
  memory.since_overtaking = 0;
  return {};
}

Effect effect(const Corrupt& corrupt, const Passage& message, LinkMemory&) {
  if (!happens(corrupt.percent, message.draws)) return {};
  return {.damage = message.draws.bits(1) | 1};
}

// Time until the link is free, rounded up so that no message arrives early.
Duration time_until(nanoseconds free, Time now) {
  return std::chrono::ceil<Duration>(free) - now;
}

Effect effect(const Bandwidth& bandwidth, const Passage& message, LinkMemory& memory) {
  const double nanoseconds_per_byte =
      kNanosecondsPerSecond / static_cast<double>(bandwidth.bytes_per_second);
  const nanoseconds begin = std::max<nanoseconds>(memory.busy_until, message.now);
  const double waiting = static_cast<double>((begin - message.now).count()) / nanoseconds_per_byte;
  const auto size = static_cast<double>(message.bytes);
  if (waiting > 0 && waiting + size > static_cast<double>(bandwidth.queue_bytes)) {
    return {.dropped = DropReason::overflow};
  }
  memory.busy_until = begin + nanoseconds(std::llround(size * nanoseconds_per_byte));
  return {.delay = time_until(memory.busy_until, message.now)};
}

Effect effect(const LimitData& limit, const Passage& message, LinkMemory& memory) {
  memory.bytes += message.bytes;
  if (memory.bytes <= limit.bytes) return {};
  return {.dropped = DropReason::limit_data};
}

Effect effect(const Clog& clog, const Passage& message, LinkMemory& memory) {
  if (memory.busy_until <= message.now) memory.busy_until = message.now + clog.stall;
  return {.delay = time_until(memory.busy_until, message.now)};
}

Effect effect(const Hold&, const Passage&, LinkMemory&) {
  return {.holds = true};
}

Effect effect(const Unreliable&, const Passage& message, LinkMemory&) {
  if (below(1000, message.draws, 0) < 100) return {.dropped = DropReason::loss};
  if (message.envelope.kind == MessageKind::reply) return {};
  return {.delay = milliseconds(below(27, message.draws, 1))};
}

Effect effect(const LongReordering&, const Passage& message, LinkMemory&) {
  if (message.envelope.kind != MessageKind::reply || below(900, message.draws, 0) >= 600) return {};
  const std::int64_t most = below(2000, message.draws, 1);
  return {.delay = milliseconds(200 + below(1 + most, message.draws, 2))};
}

Effect effect(const Partition&, const Passage&, LinkMemory&) {
  return {.dropped = DropReason::partition};
}

}  // namespace

std::optional<squall::Contradiction> Delay::contradiction() const {
  if (distribution == Distribution::constant && jitter > Duration::zero()) {
    return squall::Contradiction{"jitter", "a constant delay has no jitter"};
  }
  if (distribution == Distribution::exponential && jitter > Duration::zero()) {
    return squall::Contradiction{"jitter", "an exponential delay has no jitter, only a latency"};
  }
  return std::nullopt;
}

std::optional<squall::Contradiction> Loss::contradiction() const {
  // Between two bursts, at least one message arrives.
  const bool possible = static_cast<double>(burst) * (100 - percent) >= percent;
  if (burst == 0 || possible) return std::nullopt;
  return squall::Contradiction{"burst", "bursts of this length cannot lose so many messages"};
}

Effect effect_of(const Fault& fault, const Passage& message, LinkMemory& memory) {
  const Effect found =
      std::visit([&](const auto& one) { return effect(one, message, memory); }, fault);
  ++memory.messages;
  return found;
}

void damage_frame(char* frame, std::size_t size, std::uint64_t damage) {
  for (std::uint64_t flip = 0; flip < 3; ++flip) {
    const std::uint64_t bit = raft::mix(damage + flip) % (8 * (size - kChecksumOffset));
    char& byte = frame[kChecksumOffset + bit / 8];
    byte = static_cast<char>(byte ^ (1 << (bit % 8)));
  }
}

}  // namespace proxy
