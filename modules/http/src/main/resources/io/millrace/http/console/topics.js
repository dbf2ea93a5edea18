// The topics, with size and traffic.

import {h, div, every, replace, button, heading, anchor, badge} from './dom.js';
import {get, send} from './api.js';
import {PAGE_ROWS, Table, searchField, matches} from './table.js';
import {bytes, count} from './format.js';
import {openDialog, field, select, numberInput, nameField} from './dialog.js';
import {note} from './note.js';
import {Rates, rateColumns, trendColumn} from './metrics.js';

/// With more partitions, only the topics that the table has shown have a size.
const MAX_MEASURED_PARTITIONS = 20_000;

/// So many of the longest names fit into a URL.
const NAMES_PER_REQUEST = 25;

export async function show(container, {query, signal, fail}) {
  const search = searchField('Filter by name', query.get('name'));
  const internal = h('input', {type: 'checkbox'});
  let topics = [];
  const rates = new Rates({signal, fail}, () => topics.length && update());
  const ratesOf = topic => rates.topics.get(topic.name);
  const counts = new Map();
  const sizes = new Map();
  const isLarge = () => countPartitions(topics) > MAX_MEASURED_PARTITIONS;
  const hint = h('p', {class: 'summary'});
  const table = new Table({
    label: 'Topics',
    key: topic => topic.name,
    onTurn: () => measurePage().then(() => fail(null, sizes), error => signal.aborted || fail(error, sizes)),
    empty: 'No topics. Create one, or write a message to one with a client.',
    columns: [
      {name: 'Name', field: 'name', cell: topic => [anchor(link(topic.name), topic.name), ' ', state(topic)]},
      {name: 'Partitions', number: true, field: 'num_partitions', format: count},
      {name: 'Replicas', number: true, wide: true, field: 'replication_factor', format: count},
      {name: 'Messages', number: true, sort: topic => counts.get(topic.name), format: count},
      {name: 'Size', number: true, sort: topic => sizes.get(topic.name), format: bytes},
      ...rateColumns(ratesOf),
      {name: 'Bytes in', number: true, wide: true, sort: topic => ratesOf(topic)?.bytes_in_per_second, format: size => Number.isFinite(size) ? `${bytes(size)}/s` : '–'},
      trendColumn(ratesOf),
    ],
  });
  const update = () => {
    table.update(topics.filter(topic => matches(topic.name, search) && (internal.checked || !isInternal(topic))));
  };
  const measure = async selection => {
    for (const topic of (await get('topics', selection, signal)).topics) {
      if (selection.sizes) sizes.set(topic.name, topic.size_bytes);
      if (selection.counts) counts.set(topic.name, topic.max_messages);
    }
  };
  const measurePage = async () => {
    const names = table.visible.map(topic => topic.name);
    while (names.length) await measure({names: names.splice(0, NAMES_PER_REQUEST).join(','), sizes: isLarge(), counts: true});
    update();
  };
  for (const filter of [search, internal]) filter.addEventListener('input', () => { update(); table.turnTo(0); });
  container.append(
    heading('Topics', button('Create a topic', createTopic, 'primary')),
    div('filters', search, h('label', null, internal, ' Internal topics')),
    table.element, hint);
  await every(5, signal, async () => {
    topics = await listTopics(signal);
    replace(hint, topics.length > 0 && 'The number of messages is an upper bound: compaction, transactions and delays leave offsets without a message.',
      topics.length > PAGE_ROWS && ` ${isLarge() ? 'Messages and sizes' : 'Messages'} are read page by page, so sorting by them covers the pages that you have seen.`);
    if (!isLarge()) await measure({sizes: true});
    update();
    await measurePage();
  }, fail);
}

export const listTopics = async signal => (await get('topics', {sizes: false}, signal)).topics;
export const countPartitions = topics => topics.reduce((sum, topic) => sum + topic.num_partitions, 0);

export function link(topic, page = '') {
  return `#/topics/${encodeURIComponent(topic)}${page && '/' + page}`;
}

/// Kafka's clients take the topic of the schema registry for an ordinary topic.
export function isInternal(topic) {
  return topic.internal || topic.name === '_schemas';
}

function state(topic) {
  if (topic.offline_partitions > 0) return badge(`${count(topic.offline_partitions)} offline`, 'bad');
  if (topic.under_replicated_partitions > 0) return badge(`${count(topic.under_replicated_partitions)} not in sync`, 'warn');
  return null;
}

function createTopic() {
  openDialog({
    title: 'Create a topic',
    action: 'Create',
    content: [
      nameField(),
      field('Partitions', numberInput('partitions', {min: 1, placeholder: 'default'})),
      field('Replicas of each partition', numberInput('replicas', {min: 1, placeholder: 'default'})),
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
