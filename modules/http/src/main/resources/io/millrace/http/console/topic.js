// One topic: its messages, partitions and settings.

import {h, every, replace} from './dom.js';
import {get, send, path} from './api.js';
import {Table} from './table.js';
import {bytes, count, rate, plural} from './format.js';
import {openDialog, field} from './dialog.js';
import {note} from './note.js';
import {link} from './topics.js';
import {showMessages} from './messages.js';

const TABS = {messages: 'Messages', partitions: 'Partitions', settings: 'Settings'};

export async function show(container, context) {
  const {parts, signal, fail} = context;
  const name = parts[1];
  const tab = parts[2] in TABS ? parts[2] : 'messages';
  const summary = h('p', {class: 'summary'});
  const content = h('div', {class: 'content'});
  container.append(
    h('p', {class: 'path'}, h('a', {href: '#/topics'}, 'Topics')),
    h('div', {class: 'title'}, h('h1', null, name), summary),
    h('div', {class: 'tabs'}, Object.entries(TABS).map(([id, title]) =>
      h('a', {href: link(name, id === 'messages' ? '' : id), 'aria-current': id === tab && 'page'}, title))),
    content);

  const load = () => get(path`topics/${name}`, {}, signal);
  let previous = null;
  const summarise = topic => {
    const now = {time: performance.now(), ends: topic.partitions.map(partition => partition.latest_offset)};
    const perSecond = previous && written(previous.ends, now.ends) / (now.time - previous.time) * 1000;
    previous = now;
    const source = topic.config?.['view.source'];
    replace(summary, [
      source && `view of ${source}`,
      plural(topic.num_partitions, 'partition'), plural(topic.replication_factor, 'replica'),
      topic.size_bytes !== null && bytes(topic.size_bytes), perSecond !== null && `${rate(perSecond)} messages/s`,
      ...topic.held_by.map(held => `${plural(held.messages, 'message')} kept for ${held.group_id}`),
    ].filter(Boolean).join(' · '));
  };

  if (tab === 'messages') {
    every(5, signal, async () => summarise(await load()), fail);
    await showMessages(content, name, context);
  } else if (tab === 'partitions') {
    await showPartitions(content, load, summarise, context);
  } else {
    await showSettings(content, name, load, summarise, context);
  }
}

/// The messages between two lists of ends. The end of a partition is null while its leader does not respond.
function written(before, now) {
  return now.reduce((sum, end, i) => sum + Math.max(0, (end ?? 0) - (before[i] ?? end ?? 0)), 0);
}

async function showPartitions(content, load, summarise, {signal, fail}) {
  const messages = partition => partition.latest_offset === null || partition.earliest_offset === null
    ? null : partition.latest_offset - partition.earliest_offset;
  const table = new Table({
    label: 'Partitions',
    key: partition => String(partition.partition),
    empty: 'No partitions',
    columns: [
      {name: 'Partition', number: true, sort: partition => partition.partition, cell: partition => partition.partition},
      {name: 'Leader', number: true, sort: partition => partition.leader ?? -1,
        cell: partition => partition.leader === null ? h('span', {class: 'badge bad'}, 'none') : `node ${partition.leader}`},
      {name: 'Replicas on nodes', cell: partition => partition.replicas.map(node => partition.isr.includes(node)
        ? h('span', {class: 'badge'}, node) : h('span', {class: 'badge warn', title: 'not in sync'}, `${node} not in sync`))},
      {name: 'First offset', number: true, wide: true, sort: partition => partition.earliest_offset, cell: partition => count(partition.earliest_offset)},
      {name: 'Next offset', number: true, wide: true, sort: partition => partition.latest_offset, cell: partition => count(partition.latest_offset)},
      {name: 'Messages', number: true, sort: messages, cell: partition => count(messages(partition))},
      {name: 'Size', number: true, sort: partition => partition.size_bytes, cell: partition => bytes(partition.size_bytes)},
    ],
  });
  content.append(table.element);
  await every(5, signal, async () => {
    const topic = await load();
    summarise(topic);
    table.update(topic.partitions);
  }, fail);
}

async function showSettings(content, name, load, summarise, {signal, fail}) {
  const search = h('input', {type: 'search', placeholder: 'Filter settings', 'aria-label': 'Filter settings'});
  let settings = [];
  let partitions = 1;
  const table = new Table({
    label: 'Settings',
    key: setting => setting.name,
    empty: 'No settings that you may see',
    columns: [
      {name: 'Setting', sort: setting => (setting.source === 'topic' ? '0' : '1') + setting.name,
        cell: setting => [h('code', null, setting.name), h('small', null, setting.documentation)]},
      {name: 'Value', cell: setting => h('code', null, setting.value ?? 'secret')},
      {name: 'Set for', wide: true, cell: setting => setting.source === 'topic' ? h('span', {class: 'badge'}, 'this topic') : setting.source},
      {name: '', cell: setting => h('button', {type: 'button', class: 'small', 'aria-label': `Change ${setting.name}`,
        click: () => change(settings.find(one => one.name === setting.name))}, 'Change')},
    ],
  });
  const update = () => table.update(settings.filter(setting =>
    `${setting.name} ${setting.documentation}`.toLowerCase().includes(search.value.trim().toLowerCase())));
  const refresh = async () => {
    const topic = await load();
    summarise(topic);
    settings = topic.settings || [];
    partitions = topic.num_partitions;
    update();
  };
  const change = setting => openDialog({
    title: setting.name,
    action: 'Change',
    content: [
      h('p', null, setting.documentation),
      field('Value', h('input', {name: 'value', value: setting.value ?? '', autofocus: true, autocomplete: 'off'})),
      setting.source === 'topic' && h('label', null, h('input', {type: 'checkbox', name: 'reset'}), ' Use the default instead'),
    ],
    submit: async ({value, reset}) => {
      await send('PATCH', path`topics/${name}`, {body: {config: {[setting.name]: reset ? null : value}}});
      note(`Changed ${setting.name}`);
      await refresh();
    },
  });
  const addPartitions = () => openDialog({
    title: 'Add partitions',
    action: 'Add',
    content: [
      h('p', null, 'Messages with the same key are then in another partition than older ones. Partitions cannot be removed.'),
      field('Partitions', h('input', {name: 'partitions', type: 'number', min: partitions + 1, value: partitions + 1, required: true})),
    ],
    submit: async values => {
      await send('PATCH', path`topics/${name}`, {body: {num_partitions: Number(values.partitions)}});
      await refresh();
    },
  });
  const remove = () => openDialog({
    title: `Delete ${name}?`,
    action: 'Delete',
    dangerous: true,
    content: [
      h('p', null, 'All its messages are lost.'),
      field('Type its name to confirm', h('input', {name: 'name', autocomplete: 'off', autofocus: true})),
    ],
    submit: async values => {
      if (values.name !== name) throw new Error('That is not the name of the topic.');
      await send('DELETE', path`topics/${name}`);
      note(`Deleted ${name}`);
      location.hash = '#/topics';
    },
  });
  search.addEventListener('input', update);
  content.append(
    h('div', {class: 'filters'}, search,
      h('button', {type: 'button', click: addPartitions}, 'Add partitions'),
      h('button', {type: 'button', class: 'dangerous', click: remove}, 'Delete the topic')),
    table.element);
  await every(15, signal, refresh, fail);
}
