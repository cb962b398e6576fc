// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import {test} from "node:test";

import {effectsIn, spansOf} from "../src/availability.js";

test("a kill counts until the next fault, and a lasting fault until its end", () => {
  assert.deepEqual(spansOf([{from: 10, to: 10}, {from: 30, to: 40}, {from: 50, to: Infinity}], 90),
    [{from: 10, to: 30}, {from: 30, to: 40}, {from: 50, to: 90}]);
});

test("a gap includes the recovery after the fault", () => {
  const operations = {at: [0, 10, 12, 15, 70], took: [2, 1, 48, 5, 1], outcome: [1, 1, 1, 3, 1], waited: [0, 0, 0, 0, 0], answered: [1, 1, 1, 0, 1]};
  assert.deepEqual(effectsIn({operations, data: {unsent: []}, result: {}}, 1, [{from: 10, to: 20}, {from: 80, to: 90}], 100), [
    {answers: 2, median: {time: 5, exact: false}, slowest: {time: 48, exact: false}, gap: 49},
    {answers: 0, median: null, slowest: null, gap: 29}]);
});

test("a gap that a later fault begins is not that of the earlier one", () => {
  const operations = {at: [0, 14, 18, 80], took: [1, 1, 1, 1], outcome: [1, 1, 1, 1], waited: [0, 0, 0, 0], answered: [1, 1, 1, 1]};
  const effects = effectsIn({operations, data: {unsent: []}, result: {}}, 1, [{from: 5, to: 21}, {from: 20, to: 81}], 82);
  assert.deepEqual(effects.map(({gap}) => gap), [14, 62]);
});

test("an operation counts from when it was due, also if it was never sent, but not during the start-up", () => {
  const operations = {at: [0, 10, 90], took: [9, 80, 1], outcome: [1, 1, 1], waited: [0, 0, 70], answered: [1, 1, 1]};
  const run = {operations, data: {unsent: [[30, 10, 6, 90]]}, result: {latency: [{from: 9e-6}]}};
  const [whole, start] = effectsIn(run, 1, [{from: 0, to: 100}, {from: 0, to: 25}], 100);
  assert.deepEqual([whole.median, whole.slowest], [{time: 40, exact: false}, {time: 80, exact: false}]);
  assert.deepEqual(start.median, {time: 71, exact: true});
});
