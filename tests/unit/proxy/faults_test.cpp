// SPDX-License-Identifier: Apache-2.0
// The effects of the faults on the messages of one link, and their distributions. The tests of
// distributions use a fixed seed, so that they never fail by chance.
#include "proxy/faults.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numbers>
#include <vector>

#include <gtest/gtest.h>

#include "proxy/effect.h"
#include "proxy/wire/crc32c.h"

namespace proxy {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

constexpr Envelope kRequest = {.type = MessageType::append_entries,
                               .kind = MessageKind::request,
                               .src = Address{1},
                               .src_incarnation = Incarnation{1},
                               .dst = Address{2},
                               .id = 1};

// A fault and what it remembers of one link.
class OneLink {
 public:
  explicit OneLink(Fault fault) : fault_(fault) {}

  Effect pass(std::uint64_t bytes = 100, Time now = Time(0),
              MessageKind kind = MessageKind::request) {
    Envelope envelope = kRequest;
    envelope.kind = kind;
    return effect_of(fault_, {envelope, bytes, now, {.stream = 42, .ordinal = next_++}}, memory_);
  }

  std::vector<double> delays(int messages, MessageKind kind = MessageKind::request) {
    std::vector<double> found;
    for (int i = 0; i < messages; ++i)
      found.push_back(static_cast<double>(pass(100, Time(0), kind).delay.count()));
    return found;
  }

 private:
  Fault fault_;
  std::uint64_t next_ = 0;
  LinkMemory memory_;
};

// The test of Kolmogorov and Smirnov: the greatest difference between the distribution function and
// that of the samples, times the root of their number. It exceeds 1.95 in one of 1000 cases.
double misfit(std::vector<double> samples, const std::function<double(double)>& distribution) {
  std::sort(samples.begin(), samples.end());
  const auto n = static_cast<double>(samples.size());
  double most = 0;
  for (std::size_t i = 0; i < samples.size(); ++i) {
    const double expected = distribution(samples[i]);
    most = std::max(
        {most, expected - static_cast<double>(i) / n, static_cast<double>(i + 1) / n - expected});
  }
  return most * std::sqrt(n);
}
constexpr double kMostMisfit = 1.95;

constexpr double kLatency = 80'000;
constexpr double kJitter = 20'000;

double uniform(double x) {
  return std::clamp((x - kLatency + kJitter) / (2 * kJitter), 0.0, 1.0);
}
double normal(double x) {
  return 0.5 * std::erfc((kLatency - x) / kJitter / std::numbers::sqrt2);
}
double pareto(double x) {
  const double scaled = (x - kLatency) / kJitter * std::numbers::sqrt3 / 2 + 1.5;
  return scaled <= 1 ? 0 : 1 - std::pow(scaled, -3);
}
double exponential(double x) {
  return -std::expm1(-x / kLatency);
}

struct Case {
  Distribution distribution;
  double (*function)(double);
};
constexpr Case kCases[] = {{Distribution::uniform, uniform},
                           {Distribution::normal, normal},
                           {Distribution::pareto, pareto},
                           {Distribution::exponential, exponential}};

Delay delay_of(Distribution distribution, double correlation = 0) {
  const bool jitter = distribution != Distribution::exponential;
  return {milliseconds(80), milliseconds(jitter ? 20 : 0), distribution, correlation};
}

TEST(Delay, has_the_distribution_that_its_name_says) {
  for (const Case& one : kCases) {
    const std::vector<double> samples = OneLink(delay_of(one.distribution)).delays(50'000);
    for (const Case& other : kCases) {
      const double found = misfit(samples, other.function);
      if (other.distribution == one.distribution) {
        EXPECT_LT(found, kMostMisfit) << words_of(one.distribution)[std::size_t(one.distribution)];
      } else {
        EXPECT_GT(found, 2 * kMostMisfit) << "the test tells them apart";
      }
    }
  }
}

double correlation_of(const std::vector<double>& samples) {
  double mean = 0;
  for (const double one : samples)
    mean += one / static_cast<double>(samples.size());
  double variance = 0;
  double covariance = 0;
  for (std::size_t i = 1; i < samples.size(); ++i) {
    variance += (samples[i] - mean) * (samples[i] - mean);
    covariance += (samples[i] - mean) * (samples[i - 1] - mean);
  }
  return covariance / variance;
}

TEST(Delay, correlation_relates_successive_messages_and_keeps_the_distribution) {
  for (const Case& one : kCases) {
    std::vector<double> samples = OneLink(delay_of(one.distribution, 60)).delays(400'000);
    // The tails of a skewed distribution are less correlated than the normal variates behind them.
    EXPECT_GT(correlation_of(samples), 0.4);
    EXPECT_LT(correlation_of(samples), 0.62);
    // Samples this far apart are independent.
    std::vector<double> apart;
    for (std::size_t i = 0; i < samples.size(); i += 20)
      apart.push_back(samples[i]);
    EXPECT_LT(misfit(apart, one.function), kMostMisfit);
    EXPECT_NEAR(correlation_of(OneLink(delay_of(one.distribution)).delays(100'000)), 0, 0.02);
  }
}

TEST(Delay, is_never_negative) {
  for (const auto distribution : {Distribution::uniform, Distribution::normal}) {
    const auto delays =
        OneLink(Delay{milliseconds(1), milliseconds(50), distribution}).delays(1000);
    EXPECT_EQ(*std::min_element(delays.begin(), delays.end()), 0);
  }
}

TEST(Loss, in_bursts_has_their_mean_length_and_the_share) {
  OneLink link(Loss{.percent = 20, .burst = 5});
  constexpr int kMessages = 400'000;
  int lost = 0;
  int bursts = 0;
  bool before = false;
  for (int i = 0; i < kMessages; ++i) {
    const bool now = link.pass().dropped == DropReason::loss;
    lost += now ? 1 : 0;
    bursts += now && !before ? 1 : 0;
    before = now;
  }
  EXPECT_NEAR(static_cast<double>(lost) / kMessages, 0.2, 0.005);
  EXPECT_NEAR(static_cast<double>(lost) / bursts, 5, 0.1);
}

TEST(Loss, refuses_bursts_that_cannot_lose_so_many) {
  EXPECT_TRUE(squall::check_parameters(Loss{.percent = 90, .burst = 9}));
  EXPECT_FALSE(squall::check_parameters(Loss{.percent = 90, .burst = 8}));
  EXPECT_FALSE(squall::check_parameters(Loss{.percent = 100, .burst = 1'000'000}));
  EXPECT_TRUE(squall::check_parameters(Loss{.percent = 100}));
}

TEST(Duplicate, adds_a_copy_to_its_percentage) {
  OneLink link(Duplicate{.percent = 30, .latency = milliseconds(7)});
  int copies = 0;
  for (int i = 0; i < 100'000; ++i) {
    const Effect effect = link.pass();
    if (!effect.any()) continue;
    ASSERT_EQ(effect, (Effect{.copy = milliseconds(7)}));
    ++copies;
  }
  EXPECT_NEAR(copies, 30'000, 750);  // five standard errors
}

TEST(Reorder, lets_every_gapth_message_pass_at_once) {
  OneLink link(Reorder{.percent = 100, .gap = 4, .latency = milliseconds(10)});
  std::vector<Duration> delays;
  for (int i = 0; i < 8; ++i)
    delays.push_back(link.pass().delay);
  const Duration late = milliseconds(10);
  const Duration none{};
  EXPECT_EQ(delays, (std::vector{late, late, late, none, late, late, late, none}));
}

TEST(Reorder, lets_its_percentage_pass_at_once) {
  const auto delays = OneLink(Reorder{.percent = 25}).delays(100'000);
  EXPECT_NEAR(static_cast<double>(std::count(delays.begin(), delays.end(), 0.0)), 25'000, 700);
}

TEST(Corrupt, damages_its_percentage) {
  OneLink link(Corrupt{.percent = 10});
  int damaged = 0;
  for (int i = 0; i < 100'000; ++i)
    damaged += link.pass().damage != 0 ? 1 : 0;
  EXPECT_NEAR(damaged, 10'000, 500);
}

TEST(Corrupt, damage_is_always_detected_and_leaves_the_envelope) {
  for (const std::size_t size : {0U, 1U, 20U, 3000U}) {
    const std::string frame = encode(kRequest, std::string(size, 'x'));
    for (std::uint64_t choice = 1; choice < 5000; ++choice) {
      std::string damaged = frame;
      damage_frame(damaged.data(), damaged.size(), choice);
      const auto decoded = decode(damaged);
      ASSERT_TRUE(std::holds_alternative<DecodeError>(decoded)) << choice;
      ASSERT_EQ(std::get<DecodeError>(decoded), DecodeError::bad_checksum);
      ASSERT_EQ(std::get<Envelope>(decode_envelope(damaged)), kRequest);
    }
  }
}

TEST(Bandwidth, makes_messages_wait_for_the_earlier_ones) {
  OneLink link(Bandwidth{.bytes_per_second = 100'000, .queue_bytes = 10'000});
  EXPECT_EQ(link.pass(1000, Time(0)).delay, milliseconds(10));
  EXPECT_EQ(link.pass(1000, Time(0)).delay, milliseconds(20));
  EXPECT_EQ(link.pass(500, milliseconds(5)).delay, milliseconds(20));
  EXPECT_EQ(link.pass(1000, milliseconds(500)).delay, milliseconds(10)) << "the link is free again";
}

TEST(Bandwidth, transmits_at_its_rate) {
  OneLink link(Bandwidth{.bytes_per_second = 30'000'000, .queue_bytes = 1'000'000});
  Time last{};
  for (int i = 0; i < 10'000; ++i)
    last = link.pass(77, Time(0)).delay;
  EXPECT_NEAR(static_cast<double>(last.count()), 25'667, 5) << "770,000 bytes";
}

TEST(Bandwidth, loses_what_overflows_its_queue) {
  OneLink link(Bandwidth{.bytes_per_second = 1000, .queue_bytes = 1000});
  EXPECT_FALSE(link.pass(5000).dropped) << "an empty queue takes any message";
  EXPECT_EQ(link.pass(1).dropped, DropReason::overflow);
  EXPECT_FALSE(link.pass(10, milliseconds(4500)).dropped);
  EXPECT_EQ(link.pass(600, milliseconds(4500)).dropped, DropReason::overflow);
  EXPECT_FALSE(link.pass(490, milliseconds(4500)).dropped);
}

TEST(LimitData, closes_the_link_after_its_bytes) {
  OneLink link(LimitData{.bytes = 250});
  EXPECT_FALSE(link.pass(100).any());
  EXPECT_FALSE(link.pass(150).any());
  EXPECT_EQ(link.pass(1).dropped, DropReason::limit_data);
  EXPECT_EQ(link.pass(1).dropped, DropReason::limit_data);
}

TEST(Clog, stalls_and_then_delivers_a_burst) {
  OneLink link(Clog{milliseconds(100)});
  EXPECT_EQ(link.pass(100, milliseconds(5)).delay, milliseconds(100));
  EXPECT_EQ(link.pass(100, milliseconds(50)).delay, milliseconds(55));
  EXPECT_EQ(link.pass(100, milliseconds(104)).delay, milliseconds(1));
  EXPECT_EQ(link.pass(100, milliseconds(105)).delay, milliseconds(100)) << "the next stall";
}

TEST(Unreliable, has_the_probabilities_of_the_lab) {
  OneLink link(Unreliable{});
  constexpr int kMessages = 270'000;
  std::vector<int> times(27);
  int lost = 0;
  for (int i = 0; i < kMessages; ++i) {
    const Effect effect = link.pass();
    if (effect.dropped) {
      ++lost;
    } else {
      ASSERT_EQ(effect.delay % milliseconds(1), Duration(0));
      ++times.at(static_cast<std::size_t>(effect.delay / milliseconds(1)));
    }
  }
  EXPECT_NEAR(lost, 27'000, 800);
  // The chi-squared test with 26 degrees of freedom; 54.1 is exceeded in one of 1000 cases.
  const double expected = static_cast<double>(kMessages - lost) / 27;
  double squares = 0;
  for (const int found : times)
    squares += (found - expected) * (found - expected) / expected;
  EXPECT_LT(squares, 54.1);

  lost = 0;
  for (int i = 0; i < kMessages; ++i) {
    const Effect effect = link.pass(100, Time(0), MessageKind::reply);
    ASSERT_EQ(effect.delay, Duration(0));
    lost += effect.dropped ? 1 : 0;
  }
  EXPECT_NEAR(lost, 27'000, 800);
}

TEST(LongReordering, has_the_probabilities_of_the_lab) {
  EXPECT_FALSE(OneLink(LongReordering{}).pass().any()) << "a request is not affected";
  std::vector<double> delays = OneLink(LongReordering{}).delays(150'000, MessageKind::reply);
  const auto on_time = std::remove(delays.begin(), delays.end(), 0.0);
  delays.erase(on_time, delays.end());
  EXPECT_NEAR(static_cast<double>(delays.size()), 100'000, 920);
  // 200 + x, x evenly from 0 to m, m evenly from 0 to 1999: on average 200 + 999.5 / 2.
  double mean = 0;
  for (const double delay : delays)
    mean += delay / static_cast<double>(delays.size());
  EXPECT_NEAR(mean, 699'750, 7'000);
  std::nth_element(delays.begin(), delays.begin() + 50'000, delays.end());
  EXPECT_NEAR(delays[50'000], 573'000, 10'000);
  EXPECT_GE(*std::min_element(delays.begin(), delays.end()), 200'000);
  EXPECT_LT(*std::max_element(delays.begin(), delays.end()), 2'200'000);
}

}  // namespace
}  // namespace proxy
