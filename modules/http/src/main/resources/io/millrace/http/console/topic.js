// One topic: its messages, consumers, partitions and settings.

import {h, every, replace} from './dom.js';
import {get, send, path} from './api.js';
import {why} from './why.js';
import {Table} from './table.js';
import {bytes, count, duration} from './format.js';
import {openDialog, field} from './dialog.js';
import {costList, costPreview} from './costs.js';
import {note} from './note.js';
import {link} from './topics.js';
import {showMessages} from './messages.js';
import {groupName, stateBadge} from './groups.js';
import {showMoves} from './moves.js';
import {TopicSummary} from './topic-summary.js';

const TABS = {messages: 'Messages', consumers: 'Consumers', partitions: 'Partitions', settings: 'Settings', why: 'Why?'};

export async function show(container, context) {
  const {parts, signal, fail} = context;
  const name = parts[1];
  const tab = parts[2] in TABS ? parts[2] : 'messages';
  const summary = new TopicSummary(name, context);
  const content = h('div', {class: 'content'});
  container.append(
    h('p', {class: 'path'}, h('a', {href: '#/topics'}, 'Topics')),
    h('div', {class: 'title'}, h('h1', null, name), summary.element),
    summary.conflicts,
    h('div', {class: 'tabs'}, Object.entries(TABS).map(([id, title]) =>
      h('a', {href: link(name, id === 'messages' ? '' : id), 'aria-current': id === tab && 'page'}, title))),
    content);

  if (tab === 'partitions') {
    await showPartitions(content, name, summary, context);
  } else if (tab === 'settings') {
    await showSettings(content, name, summary, context);
  } else {
    every(5, signal, () => summary.refresh(), fail);
    await ({messages: showMessages, consumers: showConsumers, why: showWhy})[tab](content, name, context);
  }
}

async function showWhy(content, name, {signal}) {
  const {button, answer, ask} = why('Check again', path`topics/${name}/why`, signal);
  content.append(answer, h('div', {class: 'toolbar'}, button));
  await ask();
}

async function showConsumers(content, name, {signal, fail}) {
  const table = new Table({
    label: 'Consumers',
    key: group => group.group_id,
    empty: 'No group that you may see reads this topic, or has offsets in it.',
    columns: [
      {name: 'Group', sort: group => group.group_id, cell: groupName},
      {name: 'State', sort: group => group.state, format: stateBadge},
      {name: 'Members', number: true, sort: group => group.member_count, format: count},
      {name: 'Lag', number: true, sort: group => group.lag, format: count},
      {name: 'Behind', number: true, sort: group => group.lag_seconds, format: duration},
    ],
  });
  const incomplete = h('p', {class: 'problem', hidden: true}, 'Not all groups have answered in time, so some may be missing.');
  content.append(incomplete, table.element);
  await every(10, signal, async () => {
    const {groups, complete} = await get(path`topics/${name}/consumers`, {}, signal);
    table.update(groups.filter(group => !group.internal));
    incomplete.hidden = complete;
  }, fail);
}

async function showPartitions(content, name, summary, context) {
  const messages = partition => summary.count.of(partition)?.messages;
  const table = new Table({
    label: 'Partitions',
    key: partition => String(partition.partition),
    empty: 'No partitions',
    columns: [
      {name: 'Partition', number: true, sort: partition => partition.partition},
      {name: 'Leader', number: true, sort: partition => partition.leader ?? -1,
        cell: partition => partition.leader === null ? h('span', {class: 'badge bad'}, 'none') : `node ${partition.leader}`},
      {name: 'Replicas on nodes', cell: partition => partition.replicas.map(node => partition.isr.includes(node)
        ? h('span', {class: 'badge'}, node) : h('span', {class: 'badge warn'}, `${node}: not in sync`))},
      {name: 'First offset', number: true, wide: true, sort: partition => partition.earliest_offset, format: count},
      {name: 'Next offset', number: true, wide: true, sort: partition => partition.latest_offset, format: count},
      {name: 'Messages', number: true, sort: messages, cell: partition => [summary.count.of(partition)?.isExact === false && '≤ ', count(messages(partition))]},
      {name: 'Size', number: true, wide: true, sort: partition => partition.size_bytes, format: bytes},
    ],
  });
  const splits = new Table({
    label: 'Splits',
    key: split => `${split.from} ${split.partition}`,
    columns: [
      {name: 'Growth', sort: split => `${split.from} to ${split.to}`},
      {name: 'Partition', number: true, sort: split => split.partition},
      {name: 'Split', sort: split => split.state},
      {name: 'At offset', number: true, sort: split => split.offset, format: count},
      {name: 'Late batches', number: true, sort: split => split.late_batches},
    ],
  });
  content.append(table.element);
  showMoves(content, name, context);
  await every(5, context.signal, async () => {
    const topic = await summary.refresh();
    table.update(topic.partitions);
    splits.update(topic.splits);
    if (topic.splits.length && !splits.element.parentNode) table.element.after(splits.element);
  }, context.fail);
}

async function showSettings(content, name, summary, {signal, fail}) {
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
      {name: '', cell: setting => h('button', {class: 'small', 'aria-label': `Change ${setting.name}`,
        click: () => change(settings.find(one => one.name === setting.name))}, 'Change')},
    ],
  });
  const update = () => table.update(settings.filter(setting =>
    `${setting.name} ${setting.documentation}`.toLowerCase().includes(search.value.trim().toLowerCase())));
  const refresh = async () => {
    const topic = await summary.refresh();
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
      const body = {config: {[setting.name]: reset ? null : value}};
      const submit = async () => {
        await send('PATCH', path`topics/${name}`, {body});
        note(`Changed ${setting.name}`);
        await refresh();
      };
      const {costs} = await send('PATCH', path`topics/${name}`, {query: {dry_run: true}, body});
      if (!costs.some(cost => cost.loss)) await submit();
      else openDialog({title: 'Accept this loss?', action: 'Change anyway', dangerous: true, content: costList(costs), submit});
    },
  });
  const addPartitions = () => {
    const effects = h('div', {role: 'status'});
    const body = () => ({num_partitions: Number(number.value), keep_order: order.checked});
    let latest;
    const input = async () => {
      if (!number.validity.valid) return;
      const own = latest = send('PATCH', path`topics/${name}`, {query: {dry_run: true}, body: body()});
      const {warnings, costs = []} = await own.catch(error => ({warnings: [error.message]}));
      if (own === latest) replace(effects, warnings.map(text => h('p', null, `With ${number.value} partitions: ${text}`)), costList(costs));
    };
    const number = h('input', {name: 'partitions', type: 'number', min: partitions + 1, value: 2 * partitions, required: true, input});
    const order = h('input', {name: 'order', type: 'checkbox', input});
    input();
    openDialog({
      title: 'Add partitions',
      action: 'Add',
      content: [field('Partitions', number, 'Partitions cannot be removed.'), h('label', null, order, ' Keep every key in order'), effects],
      submit: () => send('PATCH', path`topics/${name}`, {body: body()}).then(refresh),
    });
  };
  const remove = () => openDialog({
    title: `Delete ${name}?`,
    action: 'Delete',
    dangerous: true,
    content: [
      costPreview(send('DELETE', path`topics/${name}`, {query: {dry_run: true}})),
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
      h('button', {click: addPartitions}, 'Add partitions'),
      h('button', {class: 'dangerous', click: remove}, 'Delete the topic')),
    table.element);
  await every(15, signal, refresh, fail);
}
