// The cluster at a glance, with charts of the last hours.

import {h, div, every, replace, tile, anchor, summaryLine} from './dom.js';
import {get} from './api.js';
import {bytes, count, latency, plural} from './format.js';
import {perSecond} from './metrics.js';
import {Chart, MIN_RANGE_MS} from './chart.js';
import {listTopics, countPartitions, isInternal} from './topics.js';

const HOURS = {1: 'Last hour', 6: '6 hours', 24: '24 hours'};

const CHARTS = [
  ['Messages in', 'messages_in', perSecond],
  ['Messages out to groups', 'messages_out', perSecond],
  ['Produce requests, p99', 'produce_p99_seconds', latency],
  ['Written by clients', 'bytes_in', value => bytes(value) + '/s'],
  ['Read by clients', 'bytes_out', value => bytes(value) + '/s'],
  ['Requests', 'requests', perSecond],
  ['Processor time', 'cpu_cores', value => `${value.toFixed(value < 1 ? 2 : 1)} cores`],
  ['Free disk space', 'disk_free_bytes', bytes],
  ['Heap', 'heap_used_bytes', bytes],
  ['Connections', 'connections', count],
];

const verdict = survives => ({true: 'yes', false: 'no'})[survives] ?? 'unknown';

/// Null if the figure of a running node is missing, because the sum would be too low.
const sumOfAll = (figures, nodes) => figures.length < Math.max(1, nodes) || figures.includes(null) ? null : figures.reduce((a, b) => a + b);

export async function show(container, {query, signal, fail}) {
  const hours = query.get('hours') in HOURS ? Number(query.get('hours')) : 1;
  const tiles = h('dl', {class: 'tiles overview'});
  const risks = div('risks');
  const charts = CHARTS.map(([title, name, format]) => ({name, chart: new Chart(title, format)}));
  const area = div('charts overview', charts.map(({chart}) => chart.element));
  container.append(h('h1', null, 'Overview'), tiles, risks,
    div('tabs', Object.entries(HOURS).map(([value, text]) =>
      h('a', {href: value === '1' ? '#/' : `#/?hours=${value}`, 'aria-current': Number(value) === hours && 'page'}, text))),
    area);
  let written = [];
  let showTiles = () => {};
  const history = every(10, signal, async () => {
    let nodes;
    try {
      ({nodes} = await get('metrics/history', {hours}, signal));
    } catch (error) {
      if (error.status !== 403) throw error;
      replace(area, summaryLine('You see charts here if you may describe the cluster.'));
      return;
    }
    written = nodes.map(node => node.series.messages_in?.at(-1) ?? null);
    showTiles();
    const now = Math.max(...nodes.map(node => node.end_ms));
    const first = Math.min(now - MIN_RANGE_MS, ...nodes.flatMap(node => node.times.slice(0, 1)));
    for (const {name, chart} of charts)
      chart.update(nodes.map(node => ({
        name: `node ${node.node}`,
        color: node.node - 1,
        points: node.times.map((ms, i) => [ms, node.series[name]?.[i] ?? null]),
      })), [Math.max(first, now - hours * 3_600_000), now]);
  }, fail);
  await every(10, signal, async () => {
    const [cluster, all] = await Promise.all([get('cluster', {}, signal), listTopics(signal)]);
    const topics = all.filter(topic => !isInternal(topic));
    // a partition that has lost its leader counts as under-replicated, too
    const complete = cluster.partitions - Math.max(cluster.under_replicated_partitions, cluster.offline_partitions);
    const tolerance = cluster.fault_tolerance;
    showTiles = () => replace(tiles,
      tile('Running', anchor('#/nodes', `${cluster.running_nodes} of ${plural(cluster.nodes, 'node')}`)),
      tile('Messages in', perSecond(sumOfAll(written, cluster.running_nodes))),
      tile('Topics', anchor('#/topics', count(topics.length))),
      tile('Partitions', count(countPartitions(topics))),
      tile('Fully replicated', cluster.partitions ? `${Math.floor(complete / cluster.partitions * 100)} %` : '–'),
      tile('Controller', anchor('#/nodes', Number.isInteger(cluster.controller) ? `node ${cluster.controller}` : '–')),
      tile('Survives node loss', verdict(tolerance?.survives_any_node)),
      tile('Survives rack loss', verdict(tolerance?.survives_any_rack)));
    showTiles();
    replace(risks, tolerance?.risks.map(risk => summaryLine(`Risk: ${risk.detail}. Remedy: ${risk.next}`)));
  }, fail);
  await history;
}
