// The topics, with size and traffic.

import {h, every} from './dom.js';
import {get, send} from './api.js';
import {Table} from './table.js';
import {bytes, count} from './format.js';
import {openDialog, field, select} from './dialog.js';
import {note} from './note.js';
import {topicRates} from './metrics.js';

/// With more partitions, only the topics that the table has shown have a size.
const MAX_MEASURED_PARTITIONS = 20_000;

/// So many of the longest names fit into a URL.
const NAMES_PER_REQUEST = 25;

export async function show(container, {query, signal, fail}) {
  const search = h('input', {type: 'search', placeholder: 'Filter by name', 'aria-label': 'Filter by name', value: query.get('name') || ''});
  const internal = h('input', {type: 'checkbox'});
  let topics = [];
  let rates = null;
  const sizes = new Map();
  const isLarge = () => topics.reduce((sum, topic) => sum + topic.num_partitions, 0) > MAX_MEASURED_PARTITIONS;
  const hint = h('p', {class: 'summary', hidden: true}, 'Sizes are read page by page, so sorting by size covers the pages that you have seen.');
  const table = new Table({
    label: 'Topics',
    key: topic => topic.name,
    onTurn: () => measurePage().then(() => fail(null, sizes), error => signal.aborted || fail(error, sizes)),
    empty: 'No topics. Create one, or write a message to one with a client.',
    columns: [
      {name: 'Name', sort: topic => topic.name, cell: topic => [h('a', {href: link(topic.name)}, topic.name), ' ', state(topic)]},
      {name: 'Partitions', number: true, sort: topic => topic.num_partitions, format: count},
      {name: 'Replicas', number: true, wide: true, sort: topic => topic.replication_factor, format: count},
      {name: 'Size', number: true, sort: topic => sizes.get(topic.name), cell: topic => bytes(sizes.get(topic.name))},
      {name: 'In', number: true, sort: topic => rates?.[topic.name]?.in ?? 0, cell: topic => perSecond(rates, topic.name, 'in')},
      {name: 'Out', number: true, wide: true, sort: topic => rates?.[topic.name]?.out ?? 0, cell: topic => perSecond(rates, topic.name, 'out')},
    ],
  });
  const update = () => {
    const wanted = search.value.trim().toLowerCase();
    table.update(topics.filter(topic => topic.name.toLowerCase().includes(wanted) && (internal.checked || !isInternal(topic))));
  };
  const measure = async selection => {
    for (const topic of (await get('topics', selection, signal)).topics) sizes.set(topic.name, topic.size_bytes);
  };
  const measurePage = async () => {
    if (!isLarge()) return;
    const names = table.visible.map(topic => topic.name);
    while (names.length) await measure({names: names.splice(0, NAMES_PER_REQUEST).join(',')});
    update();
  };
  for (const filter of [search, internal]) filter.addEventListener('input', () => { update(); table.turnTo(0); });
  container.append(
    h('div', {class: 'title'}, h('h1', null, 'Topics'), h('button', {class: 'primary', click: createTopic}, 'Create a topic')),
    h('div', {class: 'filters'}, search, h('label', null, internal, ' Internal topics')),
    table.element, hint);
  await every(5, signal, async () => {
    [topics, rates] = await Promise.all([get('topics', {sizes: false}, signal).then(all => all.topics), topicRates(signal)]);
    hint.hidden = !isLarge();
    if (!isLarge()) await measure({});
    update();
    await measurePage();
  }, fail);
}

export function link(topic, page = '') {
  return `#/topics/${encodeURIComponent(topic)}${page && '/' + page}`;
}

/// Kafka's clients take the topic of the schema registry for an ordinary topic.
function isInternal(topic) {
  return topic.internal || topic.name === '_schemas';
}

function perSecond(rates, topic, direction) {
  return rates ? bytes(rates[topic]?.[direction] ?? 0) + '/s' : '–';
}

function state(topic) {
  if (topic.offline_partitions > 0) return h('span', {class: 'badge bad'}, `${count(topic.offline_partitions)} offline`);
  if (topic.under_replicated_partitions > 0) return h('span', {class: 'badge warn'}, `${count(topic.under_replicated_partitions)} not in sync`);
  return null;
}

function createTopic() {
  openDialog({
    title: 'Create a topic',
    action: 'Create',
    content: [
      field('Name', h('input', {name: 'name', required: true, maxlength: 249, autocomplete: 'off', autofocus: true}), 'Letters, digits, dots, - and _'),
      field('Partitions', h('input', {name: 'partitions', type: 'number', min: 1, placeholder: 'default'})),
      field('Replicas of each partition', h('input', {name: 'replicas', type: 'number', min: 1, placeholder: 'default'})),
      field('Keep messages for', select('retention', [
        ['', 'the default time'], ['3600000', 'an hour'], ['86400000', 'a day'],
        ['604800000', 'a week'], ['2592000000', '30 days'], ['-1', 'ever']])),
      field('Cleanup', select('cleanup', [
        ['', 'delete old messages'], ['compact', 'keep the last message of each key']])),
    ],
    submit: async values => {
      const config = {};
      if (values.retention) config['retention.ms'] = values.retention;
      if (values.cleanup) config['cleanup.policy'] = values.cleanup;
      const topic = {name: values.name, config};
      if (values.partitions) topic.num_partitions = Number(values.partitions);
      if (values.replicas) topic.replication_factor = Number(values.replicas);
      await send('POST', 'topics', {body: topic});
      note(`Created ${values.name}`);
      location.hash = link(values.name);
    },
  });
}
