// SPDX-License-Identifier: Apache-2.0
// The part of a run that is visible, as a span of time. All pictures of the run share one View.

const kLeast = 100;  // microseconds across the page

export class View {
  #listeners = [];
  // The middle of the view stays between these two times.
  constructor(first, last) { Object.assign(this, {first, last, from: first, to: last}); }
  get span() { return this.to - this.from; }
  get middle() { return (this.from + this.to) / 2; }

  onChange(listener) { this.#listeners.push(listener); }

  set(from, to) {
    const span = Math.max(kLeast, Math.min((this.last - this.first) * 1.04, to - from));
    this.from = Math.max(this.first, Math.min(this.last, (from + to) / 2)) - span / 2;
    this.to = this.from + span;
    for (const listener of this.#listeners) listener();
  }
  centre(time, span = this.span) { this.set(time - span / 2, time + span / 2); }
  fit() { this.centre((this.first + this.last) / 2, (this.last - this.first) * 1.02); }
  pan(share) { this.centre(this.middle + share * this.span); }
  zoom(factor, at = this.middle) {
    if (this.span * factor > (this.last - this.first) * 1.04) this.fit();
    else if (this.span * factor >= kLeast) this.set(at - (at - this.from) * factor, at + (this.to - at) * factor);
  }
  show(time) { if (time < this.from || time > this.to) this.centre(time); }
}

export const clock = (us, digits = 6) => (us / 1e6).toFixed(digits);
export function duration(us) {
  if (us < 1000) return `${Math.round(us)} µs`;
  if (us < 1e6) return `${(us / 1000).toFixed(us < 1e4 ? 1 : 0)} ms`;
  return `${(us / 1e6).toFixed(us < 1e7 ? 2 : 1)} s`;
}
