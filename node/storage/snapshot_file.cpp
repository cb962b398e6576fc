// SPDX-License-Identifier: Apache-2.0
#include "node/storage/snapshot_file.h"

#include "node/encoding/little_endian.h"
#include "node/storage/wal.h"
#include "proxy/wire/crc32c.h"

namespace node {
namespace {

constexpr std::string_view kSnapshotMagic = "squallsn";

}  // namespace

void write_snapshot(Directory& directory, const Owner& owner, const raft::Snapshot& snapshot) {
  std::string body;
  append_u64(body, owner.node.value);
  append_u64(body, owner.cluster);
  append_u64(body, snapshot.index.value);
  append_u64(body, snapshot.term.value);
  const std::string configuration = raft::encode(snapshot.configuration);
  append_u32(body, static_cast<std::uint32_t>(configuration.size()));
  body += configuration;
  body += *snapshot.data;
  std::string header(kSnapshotMagic);
  append_u32(header, kFileVersion);
  append_u32(header, proxy::crc32c(body));

  if (directory.exists(kNewSnapshotFileName)) directory.remove(kNewSnapshotFileName);
  const auto file = directory.create(kNewSnapshotFileName);
  file->write_at(0, header);
  file->write_at(header.size(), body);
  file->sync();
  directory.rename(kNewSnapshotFileName, kSnapshotFileName);
  directory.sync();
}

std::optional<raft::Snapshot> read_snapshot(Directory& directory, const Owner& owner) {
  if (!directory.exists(kSnapshotFileName)) return std::nullopt;
  const auto file = directory.open(kSnapshotFileName);
  const std::string bytes = file->read_all();
  ByteReader in(bytes);
  const std::uint32_t version = in.bytes(kSnapshotMagic.size()) == kSnapshotMagic ? in.u32() : 0;
  if (version == 0) throw CorruptLog(file->name(), 0, "it has no snapshot header");
  if (version > kFileVersion) throw NewerVersion(file->name(), version);
  const std::uint32_t checksum = in.u32();
  if (!in.ok() ||
      checksum != proxy::crc32c(std::string_view(bytes).substr(bytes.size() - in.remaining()))) {
    throw CorruptLog(file->name(), 0, "its checksum does not match");
  }
  if (version != kOwnerlessVersion) {
    const Owner found{{in.u64()}, in.u64()};
    if (in.ok() && found != owner) throw ForeignState(file->name(), found);
  }
  const std::size_t content = bytes.size() - in.remaining();
  raft::Snapshot snapshot;
  snapshot.index = raft::Index{in.u64()};
  snapshot.term = raft::Term{in.u64()};
  const auto configuration = raft::decode_configuration(in.bytes(in.u32()));
  if (!in.ok() || !configuration) {
    throw CorruptLog(file->name(), content, "its configuration is invalid");
  }
  snapshot.configuration = *configuration;
  snapshot.data = std::make_shared<const std::string>(in.bytes(in.remaining()));
  return snapshot;
}

}  // namespace node
