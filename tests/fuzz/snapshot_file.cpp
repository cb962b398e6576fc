// SPDX-License-Identifier: Apache-2.0
// The snapshot file. Each input is read twice: unchanged, and after a valid header.
#include "node/storage/snapshot_file.h"

#include "node/encoding/little_endian.h"
#include "node/storage/memory_file.h"
#include "node/storage/wal.h"
#include "proxy/wire/crc32c.h"
#include "tests/fuzz/fuzz.h"

namespace {

void read(std::string_view bytes) {
  node::MemoryDirectory found;
  found.create("snapshot")->write_at(0, bytes);
  std::optional<raft::Snapshot> snapshot;
  const node::AllocationMeter meter;
  try {
    snapshot = node::read_snapshot(found, {});
  } catch (const node::CorruptLog&) {
    fuzz::must_allocate_little(meter, bytes.size());
    return;
  } catch (const node::NewerVersion&) {
    return;
  } catch (const node::ForeignState&) {
    return;
  }
  fuzz::must_allocate_little(meter, bytes.size());
  fuzz::must(snapshot && snapshot->data, "an existing file is read or refused");
  node::MemoryDirectory written;
  node::write_snapshot(written, {}, *snapshot);
  const auto again = node::read_snapshot(written, {});
  fuzz::must(again && again->index == snapshot->index && again->term == snapshot->term &&
                 again->configuration == snapshot->configuration && *again->data == *snapshot->data,
             "a snapshot decodes to the written one");
}

std::string with_valid_header(std::string_view rest) {
  const std::string body = std::string(16, '\0').append(rest);
  std::string file = "squallsn";
  node::append_u32(file, 2);
  node::append_u32(file, proxy::crc32c(body));
  return file + body;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes = fuzz::text_of(data, size);
  read(bytes);
  read(with_valid_header(bytes));
  return 0;
}
