// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/capture.h"

#include <cstdint>
#include <filesystem>
#include <fstream>

namespace node {
namespace {

// Both are in host byte order, which a reader detects from `magic`.
struct PcapHeader {
  std::uint32_t magic = 0xa1b2c3d4;
  std::uint16_t major_version = 2;
  std::uint16_t minor_version = 4;
  std::uint64_t unused = 0;
  std::uint32_t longest_packet = 65535;
  std::uint32_t link_type = 101;  // raw IP
};
struct PcapRecord {
  std::uint32_t seconds = 0;
  std::uint32_t microseconds = 0;
  std::uint32_t kept_bytes = 0;
  std::uint32_t bytes = 0;
};

template <class Header>
void append_pcap(std::string& bytes, const Header& header) {
  bytes.append(reinterpret_cast<const char*>(&header), sizeof header);
}

std::uint64_t size_of_whole_packets(const std::string& path, std::uint64_t size) {
  if (size < sizeof(PcapHeader)) return 0;
  std::ifstream file(path, std::ios::binary);
  file.ignore(sizeof(PcapHeader));
  std::uint64_t whole = sizeof(PcapHeader);
  for (PcapRecord record; file.read(reinterpret_cast<char*>(&record), sizeof record) &&
                          whole + sizeof record + record.kept_bytes <= size;) {
    whole += sizeof record + record.kept_bytes;
    file.ignore(record.kept_bytes);
  }
  return whole;
}

}  // namespace

Capture::Capture(const std::string& path) : file_(path) {
  std::filesystem::resize_file(path, size_of_whole_packets(path, file_.size()));
  if (file_.size() == 0) append_pcap(unwritten_, PcapHeader{});
  flush();
}

void Capture::add(std::chrono::microseconds since_1970, std::string_view packet) {
  const auto size = static_cast<std::uint32_t>(packet.size());
  append_pcap(unwritten_,
              PcapRecord{static_cast<std::uint32_t>(since_1970.count() / 1'000'000),
                         static_cast<std::uint32_t>(since_1970.count() % 1'000'000), size, size});
  unwritten_ += packet;
}

void Capture::flush() {
  file_.append(unwritten_);
  unwritten_.clear();
}

std::vector<std::string> read_capture(const std::string& path, std::size_t max_bytes) {
  std::vector<std::string> packets;
  std::ifstream file(path, std::ios::binary);
  file.ignore(sizeof(PcapHeader));
  for (PcapRecord record; file.read(reinterpret_cast<char*>(&record), sizeof record) &&
                          record.kept_bytes <= max_bytes;) {
    std::string packet(record.kept_bytes, '\0');
    if (!file.read(packet.data(), record.kept_bytes)) break;
    max_bytes -= packet.size();
    packets.push_back(std::move(packet));
  }
  return packets;
}

}  // namespace node
