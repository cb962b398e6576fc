// SPDX-License-Identifier: Apache-2.0
// Reads the tables of docs/reference/report-data.md. A packed column is unpacked when it is first
// used.

import {unzlibSync} from "fflate";

function reader({zlib, bytes: size}) {
  const text = atob(zlib);
  const deflated = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) deflated[i] = text.charCodeAt(i);
  return new Distances(unzlibSync(deflated, {out: new Uint8Array(size)}));
}

class Distances {
  at = 0;
  constructor(bytes) { this.bytes = bytes; }
  // The next number, given the earlier one from which its distance counts; -1 for none.
  next(last) {
    let code = this.bytes[this.at++];
    if (code < 128) return code === 0 ? -1 : code & 1 ? last + (code >> 1) : last - (code >> 1);
    code -= 128;
    for (let scale = 128, byte = 128; byte >= 128; scale *= 128) {
      byte = this.bytes[this.at++];
      code += (byte & 127) * scale;
    }
    return code % 2 ? last + (code - 1) / 2 : last - code / 2;
  }
}

const arrayFor = (max, count) => new (max < 128 ? Int8Array : max < 2 ** 31 ? Int32Array : Float64Array)(count);

function numbers(column, count, groups) {
  const distances = reader(column);
  const out = arrayFor(column.max, count);
  const last = [];
  const remembers = Boolean(column.delta);
  for (let row = 0; row < count; row++) {
    const group = groups ? groups[row] : 0;
    while (group >= last.length) last.push(0);
    const number = distances.next(last[group]);
    out[row] = number;
    if (remembers && number >= 0) last[group] = number;
  }
  return out;
}

// Like an array of strings, with at() alone: a text is put together when it is needed.
function texts(column, count) {
  const parts = column.patterns.map((pattern) => pattern.split("0"));
  const pattern = numbers(column.pattern, count);
  const starts = new Int32Array(count + 1);
  for (let row = 0; row < count; row++) starts[row + 1] = starts[row] + parts[pattern[row]].length - 1;
  const distances = reader(column);
  const values = new Int32Array(starts[count]);
  const latest = new Int32Array(parts.length).fill(-1);  // where the last text of each pattern starts
  for (let row = 0; row < count; row++) {
    let before = latest[pattern[row]];
    for (let i = starts[row]; i < starts[row + 1]; i++) values[i] = distances.next(before < 0 ? 0 : values[before++]);
    latest[pattern[row]] = starts[row];
  }
  return {at: (row) => parts[pattern[row]].reduce((text, part, i) => text + values[starts[row] + i - 1] + part)};
}

export function readTable({count, group, ...columns}) {
  const table = {count};
  for (const [name, column] of Object.entries(columns)) {
    let values = Array.isArray(column) ? column : null;
    const unpack = () => column.patterns ? texts(column, count) : numbers(column, count, column.delta === "group" && table[group]);
    Object.defineProperty(table, name, {get: () => values ??= unpack()});
  }
  return table;
}

// The first of `count` positions at which `valueAt` is at least `value`.
export function search(count, valueAt, value) {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (valueAt(middle) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
export const lowerBound = (array, value) => search(array.length, (i) => array[i], value);

// For each value of the column below `groups`, the rows that have it.
export function rowsBy(column, groups) {
  const sizes = new Int32Array(groups);
  for (let row = 0; row < column.length; row++) sizes[column[row]]++;
  const rows = Array.from(sizes, (size) => new Int32Array(size));
  for (let row = column.length - 1; row >= 0; row--) rows[column[row]][--sizes[column[row]]] = row;
  return rows;
}
