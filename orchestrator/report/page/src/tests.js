// SPDX-License-Identifier: Apache-2.0
// The time span of each test of the user's suites.

/**
 * @typedef {{event: string, at: number, number: number, what: string, name: string, outcome: string, took: number, ended?: number}} Mark
 * @typedef {{row: number, from: number, to: number, label: string, outcome: string}} TestSpan
 */

/**
 * A report that comes at the runner's end has only durations. Its tests are laid end to end before
 * that, and their labels say so. A test without a duration begins with the previous result.
 * @param {Mark[]} marks
 * @returns {TestSpan[]}
 */
export function testSpans(marks) {
  /** @type {Map<number, number>} the total duration of the tests that are still to be placed */
  const unplaced = new Map();
  const cases = marks.filter(({what, ended}) => what === "case_ended" && ended === undefined);
  for (const {number, took} of cases) unplaced.set(number, (unplaced.get(number) ?? 0) + took);
  /** @type {Map<number, {started: number, before: number, last: number}>} */
  const commands = new Map();
  return marks.flatMap(({what, number, at, took, ended, name, outcome}, row) => {
    if (what === "started") commands.set(number, {started: at, before: at, last: at});
    const command = commands.get(number);
    if (what !== "case_ended" || !command) return [];
    if (ended === undefined) unplaced.set(number, (unplaced.get(number) ?? 0) - took);
    const to = Math.max(command.started, ended ?? at - (unplaced.get(number) ?? 0));
    if (to > command.last) Object.assign(command, {before: command.last, last: to});
    const from = took > 0 ? Math.max(command.started, to - took) : Math.min(to, command.before);
    return [{row, from, to, outcome, label: ended === undefined ? `${name} (time estimated)` : name}];
  });
}
