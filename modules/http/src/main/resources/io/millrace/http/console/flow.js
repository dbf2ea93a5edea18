// The last hour of a topic, a group or a queue: messages in and out, the backlog, and when it will be gone.

import {h, div, every, replace, summaryLine} from './dom.js';
import {get, path} from './api.js';
import {bytes, count} from './format.js';
import {Chart, MIN_RANGE_MS} from './chart.js';
import {perSecond, trendBadge} from './metrics.js';

/// The charts of a group or a queue.
export function groupCharts(name, context) {
  const messages = new Chart('Messages', perSecond);
  const backlog = new Chart('Backlog', count);
  return charts(path`consumer-groups/${name}/history`, context, [messages, backlog], (history, draw) => {
    draw(messages, [['in', history.series.in], ['out', history.series.out]]);
    draw(backlog, [['backlog', history.series.backlog]]);
    replace(backlog.remark, history.trend !== 'unknown' && trendBadge(history));
  });
}

export function topicCharts(name, context) {
  const messages = new Chart('Messages', perSecond);
  const backlog = new Chart('Backlog', count, {hasLegend: true});
  const size = new Chart('Bytes', value => bytes(value) + '/s');
  return charts(path`topics/${name}/history`, context, [messages, backlog, size], (history, draw) => {
    const {series, groups} = history;
    draw(messages, [['in', series.in], ['out to groups', series.out]]);
    draw(backlog, groups.toSorted((a, b) => a.group_id.localeCompare(b.group_id)).map(group => [group.group_id, group.backlogs]));
    replace(backlog.remark, groups.length ? history.trend !== 'unknown' && trendBadge(history) : h('small', null, 'no group'));
    draw(size, [['in', series.bytes_in], ['out to all readers', series.bytes_out]]);
  });
}

/// @param update gets each new history, and a function that draws pairs of a name and its values in a chart
function charts(target, {signal, fail}, all, update) {
  const gaps = h('div');
  every(10, signal, async () => {
    const history = await get(target, {}, signal);
    const {end_ms: end, interval_ms: interval} = history;
    const range = [end - Math.max(MIN_RANGE_MS, (history.series.in.length - 1) * interval), end];
    update(history, (chart, lines) => chart.update(lines.map(([name, values], color) =>
      ({name, color, points: values.map((value, i) => [end - (values.length - 1 - i) * interval, value])})), range));
    replace(gaps, explain(history).map(text => summaryLine(text)));
  }, fail);
  return div('flow', div('charts', all.map(chart => chart.element)), gaps);
}

function explain({missing_nodes: nodes, over_budget: isOverBudget}) {
  return [
    isOverBudget && 'Some history is missing: there are more topics and groups than fit into the memory for charts. A larger heap holds more.',
    nodes.length > 0 && `A gap means unknown. Samples of ${nodes.map(node => `node ${node}`).join(' and ')} are missing: a node loses them when it stops, and an older release has none.`,
    'Out and backlog count offsets, so they include the marker of each transaction.',
  ].filter(Boolean);
}
