// SPDX-License-Identifier: Apache-2.0
// Counts the messages of each link for the columns of a picture, at a cost that does not grow with
// the run. A pyramid holds the counts for bins of time; each level has bins twice as wide as the
// level below. Columns that are narrower than the lowest level hold few messages, which are counted.

import {lowerBound} from "./table.js";

const kBins = 1 << 14;
export const kKinds = 3;  // delivered, late or repeated, lost

export class Density {
  constructor(run, filter) {
    Object.assign(this, {run, filter});
    // In a large cluster, all links of a sender share their counts.
    this.perNode = run.nodes.length > 9 ? 1 : Math.max(1, run.nodes.length - 1);
    this.stride = run.nodes.length * this.perNode * kKinds;
    this.kinds = run.data.fates.map(({fate}) => fate === "delivered" ? 0 : fate === "dropped" || fate === "corrupted" ? 2 : 1);
    const {at, count} = run.messages;
    this.from = at[0];
    this.width = count > kBins ? (at[count - 1] + 1 - at[0]) / kBins : Infinity;
    this.levels = count > kBins ? [this.#count(this.from, this.width, kBins)] : [];
    for (let below = this.levels[0]; below?.length > this.stride; below = this.levels.at(-1)) {
      const level = new Float32Array(below.length / 2);
      for (let i = 0; i < level.length; i++) level[i] = below[2 * i - i % this.stride] + below[2 * i - i % this.stride + this.stride];
      this.levels.push(level);
    }
  }

  #count(from, width, columns) {
    const {at, src, dst, fate} = this.run.messages;
    const counts = new Float32Array(columns * this.stride);
    for (let row = lowerBound(at, from), end = lowerBound(at, from + width * columns); row < end; row++) {
      if (!this.filter.message(row)) continue;
      const link = (src[row] - 1) * this.perNode + (this.perNode === 1 ? 0 : dst[row] - (dst[row] > src[row] ? 2 : 1));
      counts[Math.floor((at[row] - from) / width) * this.stride + link * kKinds + this.kinds[fate[row]]]++;
    }
    return counts;
  }

  // Columns of `least` to twice `least` microseconds that cover the span: {from, width, columns,
  // counts}. A count is at column * stride + link * kKinds + kind.
  between(from, to, least) {
    if (least < this.width) {
      const [start, columns] = [Math.floor(from / least) * least, Math.ceil((to - from) / least) + 1];
      return {from: start, width: least, columns, counts: this.#count(start, least, columns)};
    }
    const level = Math.min(this.levels.length - 1, Math.ceil(Math.log2(least / this.width)));
    const width = this.width * 2 ** level;
    const [first, end] = [Math.floor((from - this.from) / width), Math.ceil((to - this.from) / width)].map((bin) => Math.max(0, bin));
    const counts = this.levels[level].subarray(first * this.stride, end * this.stride);
    return {from: this.from + first * width, width, columns: counts.length / this.stride, counts};
  }
}
