// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import test from "node:test";

import {testSpans} from "../src/tests.js";

const spansOf = (...cases) => testSpans([{what: "started", number: 1, at: 10}, ...cases.map((one) => ({what: "case_ended", number: 1, at: 100, took: 0, ...one}))])
  .map(({from, to}) => [from, to]);

test("a test has its own span, and not the end of its runner", () => {
  assert.deepEqual(spansOf({ended: 30, took: 5}, {ended: 60}), [[25, 30], [30, 60]]);
  assert.deepEqual(spansOf({took: 20}, {took: 30}), [[50, 70], [70, 100]]);
});
