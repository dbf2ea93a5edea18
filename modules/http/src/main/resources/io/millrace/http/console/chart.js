// Line charts as SVG, with the value under the pointer.

import {h, div, svg, replace} from './dom.js';
import {clock} from './format.js';

const WIDTH = 400;
const HEIGHT = 110;
const COLORS = 6;

/// A node that has just started has only a few samples; they do not fill the charts.
export const MIN_RANGE_MS = 300_000;

export class Chart {
  /// @param format value => text
  /// @param hasLegend even for a single line
  constructor(title, format, {hasLegend = false} = {}) {
    this.hasLegend = hasLegend;
    /// Beside the title, for the owner to fill.
    this.remark = h('span');
    this.format = format;
    this.value = h('span', {class: 'now'});
    this.plot = svg('svg', {viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img'});
    this.cursor = svg('line', {class: 'cursor', y1: 0, y2: HEIGHT, 'vector-effect': 'non-scaling-stroke'});
    this.title = title;
    this.top = h('span', {class: 'top'});
    this.times = div('times');
    this.legend = div('legend');
    this.element = h('figure', {class: 'chart'},
      h('figcaption', null, h('span', null, title, ' ', this.remark), this.value), div('plot', this.top, this.plot), this.times, this.legend);
    this.plot.addEventListener('pointermove', event => this.point(event));
    this.plot.addEventListener('pointerleave', () => this.point(null));
  }

  /// @param lines [{name, color: number, points: [[ms, value or null], ...]}]
  /// @param range [first, last] ms
  update(lines, range) {
    this.lines = lines;
    this.range = range;
    const max = Math.max(0, ...lines.flatMap(line => line.points.map(([, value]) => value ?? 0)));
    const top = max === 0 ? 1 : max * 1.08;
    const x = ms => (ms - range[0]) / Math.max(1, range[1] - range[0]) * (WIDTH - 2); // the newest point stays whole
    const y = value => HEIGHT - 2 - value / top * (HEIGHT - 4);
    const paths = lines.map(line => {
      let d = '';
      let isDrawing = false;
      for (const [ms, value] of line.points) {
        const place = `${x(ms).toFixed(1)} ${y(value ?? 0).toFixed(1)}`;
        if (value !== null) d += isDrawing ? 'L' + place : `M${place}L${place}`; // a single point is visible, too
        isDrawing = value !== null;
      }
      return svg('path', {class: `line line-${line.color % COLORS}`, d, 'vector-effect': 'non-scaling-stroke'});
    });
    this.plot.replaceChildren(...paths, this.cursor);
    replace(this.top, max > 0 && this.format(max));
    replace(this.times, h('span', null, clock(range[0])), h('span', null, clock(range[1])));
    this.point(null);
  }

  /// Shows the values at the pointer, or the last ones.
  point(event) {
    if (!this.lines) return;
    let at = this.range[1];
    if (event) {
      const box = this.plot.getBoundingClientRect();
      const part = Math.min(1, Math.max(0, (event.clientX - box.left) / box.width));
      at = this.range[0] + part * (this.range[1] - this.range[0]);
      this.cursor.setAttribute('x1', part * WIDTH);
      this.cursor.setAttribute('x2', part * WIDTH);
    }
    this.cursor.style.display = event ? '' : 'none';
    const values = this.lines.map(line => nearest(line.points, at));
    const texts = values.map(point => point && point[1] !== null ? this.format(point[1]) : '–');
    const isSingle = texts.length === 1 && !this.hasLegend;
    const shown = values.find(Boolean);
    replace(this.value, isSingle && texts[0], event && shown && h('small', null, ` at ${clock(shown[0])}`));
    replace(this.legend, !isSingle && this.lines.map((line, i) =>
      h('span', {class: `key-${line.color % COLORS}`}, line.name, ' ', h('b', null, texts[i]))));
    this.plot.setAttribute('aria-label', `${this.title}: ${this.lines.map((line, i) => `${line.name} ${texts[i]}`).join(', ')}`);
  }
}

function nearest(points, ms) {
  let best = null;
  for (const point of points) if (!best || Math.abs(point[0] - ms) < Math.abs(best[0] - ms)) best = point;
  return best;
}
