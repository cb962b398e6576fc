// SPDX-License-Identifier: Apache-2.0
// Faults that need more from the relay than to drop or to delay a message.
#include <chrono>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "tests/unit/proxy/relay_fixture.h"

namespace proxy {
namespace {

using std::chrono::milliseconds;

TEST_F(RelayTest, releases_held_messages_in_the_chosen_order) {
  start();
  auto n1 = join(kN1);
  auto n2 = join(kN2);
  controller_->must(AddRule{{"held", {}, Hold{}}});
  const std::string large(1 << 20, 'x');  // libzmq keeps large messages elsewhere
  n1->send(kN2, "a");
  n1->send(kN2, large);
  n1->send(kN2, "c");
  controller_->await([](const Sums& sums) { return sums.rules.at(0).held == 3; });
  controller_->must(Release{"held", {3, 2}});
  EXPECT_EQ(n2->receive(), "c");
  EXPECT_EQ(n2->receive(), large);
  controller_->must(RemoveRule{"held"});
  EXPECT_EQ(n2->receive(), "a");
  EXPECT_EQ(stop().rules, (std::vector<RuleSum>{{"held", 3, 3, 0}}));
}

TEST_F(RelayTest, a_replaced_hold_releases_only_the_links_that_it_no_longer_names) {
  start();
  auto n1 = join(kN1);
  auto n2 = join(kN2);
  controller_->must(AddRule{{"jam", {.links = {{kN1, kN2}, {kN2, kN1}}}, Hold{}}});
  n1->send(kN2, "there");
  n2->send(kN1, "back");
  controller_->await([](const Sums& sums) { return sums.rules.at(0).held == 2; });
  controller_->must(AddRule{{"jam", {.links = {{kN1, kN2}}}, Hold{}}, /*replaces=*/true});
  EXPECT_EQ(n1->receive(), "back");
  EXPECT_EQ(link(stop(), kN1, kN2).delivered.messages, 0U);
}

TEST_F(RelayTest, delivers_copies) {
  start();
  auto n1 = join(kN1);
  auto n2 = join(kN2);
  controller_->must(AddRule{{"twice", {}, Duplicate{.percent = 100, .latency = milliseconds(20)}}});
  const std::string large(1 << 20, 'x');
  n1->send(kN2, large);
  n1->send(kN2, "small");
  EXPECT_EQ(n2->receive(), large);
  EXPECT_EQ(n2->receive(), "small");
  EXPECT_EQ(n2->receive(), large);
  EXPECT_EQ(n2->receive(), "small");
  const Outcomes outcomes = link(stop(), kN1, kN2);
  EXPECT_EQ(outcomes.sent.messages, 2U);
  EXPECT_EQ(outcomes.duplicated.messages, 2U);
  EXPECT_EQ(outcomes.delivered.messages, 4U);
}

TEST_F(RelayTest, damages_messages_so_that_the_receiver_finds_out) {
  start();
  auto n1 = join(kN1);
  auto n2 = join(kN2);
  controller_->must(AddRule{{"bits", {}, Corrupt{100}}});
  for (const std::size_t size : {5U, 100'000U}) {
    n1->send(kN2, std::string(size, 'x'));
    const std::string frame = n2->receive_raw();
    EXPECT_EQ(frame.size(), kEnvelopeSize + size);
    EXPECT_EQ(std::get<DecodeError>(decode(frame)), DecodeError::bad_checksum);
  }
  controller_->must(HealAll{});
  n1->send(kN2, "whole");
  EXPECT_EQ(n2->receive(), "whole");
  stop();
  EXPECT_EQ(lines_with("corrupted").size(), 2U);
}

}  // namespace
}  // namespace proxy
