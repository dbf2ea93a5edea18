// One topic: its messages, traffic, consumers, partitions and settings.

import {h, div, every, replace, paragraph, button, heading, anchor, badge, summaryLine} from './dom.js';
import {get, send, path} from './api.js';
import {why} from './why.js';
import {Table, searchField, matches} from './table.js';
import {bytes, count, duration, time} from './format.js';
import {field, input, numberInput, checkbox, select, deletion} from './dialog.js';
import {link} from './topics.js';
import {showMessages} from './messages.js';
import {groupName, stateBadge} from './groups.js';
import {showMoves} from './moves.js';
import {TopicSummary} from './topic-summary.js';
import {topicCharts} from './flow.js';
import {perSecond} from './metrics.js';
import {openPlan} from './plan.js';

const TABS = {messages: 'Messages', traffic: 'Traffic', consumers: 'Consumers', partitions: 'Partitions', settings: 'Settings', why: 'Why?'};

const MAX_BUSY_PARTITIONS = 10;

export async function show(container, context) {
  const {parts, signal, fail} = context;
  const name = parts[1];
  const tab = parts[2] in TABS ? parts[2] : 'messages';
  const summary = new TopicSummary(name, context);
  const content = div('content');
  container.append(
    h('p', {class: 'path'}, anchor('#/topics', 'Topics')),
    heading(name, summary.element),
    summary.conflicts,
    div('tabs', Object.entries(TABS).map(([id, title]) =>
      h('a', {href: link(name, id === 'messages' ? '' : id), 'aria-current': id === tab && 'page'}, title))),
    content);

  if (tab === 'partitions') {
    await showPartitions(content, name, summary, context);
  } else if (tab === 'traffic') {
    await showTraffic(content, name, summary, context);
  } else if (tab === 'settings') {
    await showSettings(content, name, summary, context);
  } else {
    every(5, signal, () => summary.refresh(), fail);
    await ({messages: showMessages, consumers: showConsumers, why: showWhy})[tab](content, name, context);
  }
}

async function showTraffic(content, name, summary, context) {
  const {rates} = summary;
  const rateOf = partition => rates.rates[partition.partition];
  const share = partition => rateOf(partition) / rates.total;
  const table = new Table({
    label: 'Busiest partitions',
    key: partition => String(partition.partition),
    sortBy: 2,
    descending: true,
    columns: [
      {name: 'Partition', number: true, field: 'partition'},
      {name: 'Leader', number: true, field: 'leader', format: node => `node ${node}`},
      rateColumn(rates),
      {name: 'Share', cell: partition => [
        h('meter', {class: 'share wide', value: share(partition).toFixed(2), 'aria-hidden': 'true'}), ` ${Math.round(share(partition) * 100)}\u00a0%`]},
    ],
  });
  content.append(topicCharts(name, context), h('h2', null, 'Busiest partitions'), table.element,
    summaryLine('A hot partition gets at least twice as many messages as the others on average, often because of one frequent key.'));
  await every(5, context.signal, async () => {
    const {partitions} = await summary.refresh();
    replace(table.empty, rates.total === null ? 'Measuring…' : 'No partition grows at the moment.');
    table.update(partitions.filter(rateOf).sort((a, b) => rateOf(b) - rateOf(a)).slice(0, MAX_BUSY_PARTITIONS));
  }, context.fail);
}

const rateColumn = rates => ({
  name: 'In', number: true, sort: ({partition}) => rates.rates[partition],
  cell: ({partition}) => [rates.isHot(partition) && badge('hot', 'warn'), perSecond(rates.rates[partition])],
});

async function showWhy(content, name, {signal}) {
  const diagnosis = why('Check again', path`topics/${name}/why`, signal);
  content.append(diagnosis.answer, div('toolbar', diagnosis.button));
  await diagnosis.ask();
}

async function showConsumers(content, name, {signal, fail}) {
  const table = new Table({
    label: 'Consumers',
    key: group => group.group_id,
    empty: 'No group that you may see reads this topic, or has offsets in it.',
    columns: [
      {name: 'Group', field: 'group_id', cell: groupName},
      {name: 'State', field: 'state', format: stateBadge},
      {name: 'Members', number: true, field: 'member_count', format: count},
      {name: 'Lag', number: true, field: 'lag', format: count},
      {name: 'Behind', number: true, field: 'lag_seconds', format: duration},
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
      {name: 'Partition', number: true, field: 'partition'},
      {name: 'Leader', number: true, sort: partition => partition.leader ?? -1,
        cell: partition => partition.leader === null ? badge('none', 'bad') : `node ${partition.leader}`},
      {name: 'Replicas on nodes', cell: partition => partition.replicas.map(node => partition.isr.includes(node)
        ? badge(node) : badge(`${node}: not in sync`, 'warn'))},
      {name: 'First offset', number: true, wide: true, field: 'earliest_offset', format: count},
      {name: 'Next offset', number: true, wide: true, field: 'latest_offset', format: count},
      {name: 'Messages', number: true, sort: messages, cell: partition => [summary.count.of(partition)?.isExact === false && '≤ ', count(messages(partition))]},
      {name: 'Size', number: true, wide: true, field: 'size_bytes', format: bytes},
      rateColumn(summary.rates),
    ],
  });
  const splits = new Table({
    label: 'Splits',
    key: split => `${split.from} ${split.partition}`,
    columns: [
      {name: 'Growth', sort: split => `${split.from} to ${split.to}`},
      {name: 'Partition', number: true, field: 'partition'},
      {name: 'Split', field: 'state'},
      {name: 'At offset', number: true, field: 'offset', format: count},
      {name: 'Late batches', number: true, field: 'late_batches'},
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
  const search = searchField('Filter settings');
  let settings = [];
  let partitions = 1;
  let topicId;
  const table = new Table({
    label: 'Settings',
    key: setting => setting.name,
    empty: 'No settings that you may see',
    columns: [
      {name: 'Setting', sort: setting => (setting.source === 'topic' ? '0' : '1') + setting.name,
        cell: setting => [h('code', null, setting.name), h('small', null, setting.documentation)]},
      {name: 'Value', cell: setting => h('code', null, setting.value ?? 'secret')},
      {name: 'Set for', wide: true, cell: setting => setting.source === 'topic' ? badge('this topic') : setting.source},
      {name: '', cell: setting => h('button', {class: 'small', 'aria-label': `Change ${setting.name}`,
        click: () => change(settings.find(one => one.name === setting.name))}, 'Change')},
    ],
  });
  const update = () => table.update(settings.filter(setting =>
    matches(`${setting.name} ${setting.documentation}`, search)));
  const refresh = async () => {
    const topic = await summary.refresh();
    settings = topic.settings || [];
    partitions = topic.num_partitions;
    topicId = topic.topic_id;
    update();
  };
  const patch = (body, query) => send('PATCH', path`topics/${name}`, {query, body});
  const change = setting => openPlan({
    title: setting.name,
    action: 'Change',
    content: [
      paragraph(setting.documentation),
      field('Value', input('value', {value: setting.value, autofocus: true}),
        /\.ms$/.test(setting.name) ? 'Milliseconds, or a time such as 12h or 7d' : /\.bytes$/.test(setting.name) ? 'Bytes, or a size such as 10GiB' : undefined),
      setting.source === 'topic' && checkbox('reset', 'Use the default instead'),
    ],
    request: ({value, reset}, mode) => patch({config: {[setting.name]: reset ? null : value}}, mode),
    done: `Changed ${setting.name}`,
    next: refresh,
  });
  const addPartitions = () => openPlan({
    title: 'Add partitions',
    action: 'Add',
    content: [
      field('Partitions', numberInput('partitions', {min: partitions + 1, value: 2 * partitions, required: true}), 'Partitions cannot be removed.'),
      field('Order of keys', select('order', [['', 'choose, if the messages have keys'], ['true', 'keep every key in order'], ['false', 'give the order up']])),
    ],
    request: (values, mode) => patch({num_partitions: Number(values.partitions), keep_order: values.order ? values.order === 'true' : null}, mode),
    next: refresh,
  });
  const empty = () => openPlan({
    title: `Empty ${name}?`,
    action: 'Empty',
    dangerous: true,
    confirmWith: name,
    content: [checkbox('delayed', 'Also delete delayed messages that wait')],
    request: (values, mode) => send('DELETE', path`topics/${name}/messages`, {query: {...mode, delayed: 'delayed' in values}}),
    done: `Emptied ${name}`,
    next: refresh,
  });
  const remove = id => openPlan({
    ...deletion(name),
    confirmWith: name,
    content: [checkbox('erase', 'Also erase its messages from the object store now, so that it cannot be restored')],
    request: (values, mode) => send('DELETE', path`topics/${name}`, {query: {...mode, topic_id: id, erase: 'erase' in values}}),
    done: ({kept_in_store: [kept], warnings}) => `Deleted ${name}`
      + (kept ? `. The object store keeps its messages until ${time(kept.until_ms)}` : '')
      + warnings.map(text => `. Warning: ${text}`).join(''),
    next: '#/topics',
  });
  search.addEventListener('input', update);
  content.append(
    div('filters', search,
      button('Add partitions', addPartitions),
      button('Empty the topic', empty, 'dangerous'),
      button('Delete the topic', () => remove(topicId), 'dangerous')),
    table.element);
  await every(15, signal, refresh, fail);
}
