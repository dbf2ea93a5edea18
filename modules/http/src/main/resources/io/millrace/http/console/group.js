// One consumer group: what it has read, its members, a reset of its offsets, and its deletion.

import {h, div, every, replace, paragraph, button, heading, anchor, summaryLine} from './dom.js';
import {get, path, send} from './api.js';
import {why} from './why.js';
import {Table} from './table.js';
import {count, duration, plural} from './format.js';
import {field, select, input, numberInput, deletion} from './dialog.js';
import {link} from './topics.js';
import {queueLink, lossBadge, stallList} from './queues.js';
import {stateBadge, total} from './groups.js';
import {groupCharts} from './flow.js';
import {openPlan, NO_LOSS} from './plan.js';

export async function show(container, {parts, signal, fail}) {
  const name = parts[1];
  const summary = summaryLine();
  const stalls = h('div');
  const diagnosis = why('Why is it behind?', path`consumer-groups/${name}/why`, signal);
  let isQueue = false;
  let members = [];
  let offsets = [];
  const deleteOffsets = h('button', {class: 'dangerous', hidden: true, click: () => removeOffsets(name, offsets, refresh)}, 'Delete offsets');
  const reader = offset => members.find(member => member.partitions[offset.topic]?.includes(offset.partition));
  const partitions = new Table({
    label: 'Offsets',
    key: offset => `${offset.topic}/${offset.partition}`,
    empty: 'The group has committed no offsets.',
    columns: [
      {name: 'Topic', field: 'topic', cell: offset => anchor(link(offset.topic), offset.topic)},
      {name: 'Partition', number: true, field: 'partition'},
      {name: 'Next to read', number: true, wide: true, field: 'offset', format: count},
      {name: 'End', number: true, wide: true, field: 'high_watermark', format: count},
      {name: 'Lag', number: true, field: 'lag', format: count},
      {name: 'Behind', number: true, field: 'lag_seconds', format: duration},
      {name: 'Member', wide: true, sort: offset => reader(offset)?.client_id ?? '', cell: offset => reader(offset)?.client_id ?? '–'},
    ],
  });
  const people = new Table({
    label: 'Members',
    key: member => member.member_id,
    empty: 'No members: nobody reads as this group now.',
    columns: [
      {name: 'Client', field: 'client_id', cell: member => [member.client_id, h('small', null, member.member_id)]},
      {name: 'Address', wide: true, field: 'client_host', cell: member => member.client_host.replace(/^\//, '')},
      {name: 'Reads', cell: work},
    ],
  });
  const refresh = async () => {
    const [group, committed] = await Promise.all([
      get(path`consumer-groups/${name}`, {}, signal), get(path`consumer-groups/${name}/offsets`, {}, signal)]);
    isQueue = group.type === 'share';
    members = group.members;
    offsets = [...committed.offsets, ...committed.uncommitted];
    deleteOffsets.hidden = committed.offsets.length === 0;
    const lag = total(offsets);
    replace(summary, stateBadge(group.state), ' ', [
      plural(members.length, 'member'), lag.records === null ? 'lag unknown' : `${plural(lag.records, 'message')} behind`, lag.seconds ? duration(lag.seconds) : '',
    ].filter(Boolean).join(' · '), lossBadge(offsets.reduce((sum, offset) => sum + (offset.deleted_unread ?? 0), 0)));
    replace(stalls, stallList(group.stalls ?? []));
    partitions.update(offsets);
    people.update(members);
  };
  container.append(
    h('p', {class: 'path'}, anchor('#/groups', 'Consumer groups')),
    heading(name, summary), stalls,
    div('toolbar', diagnosis.button,
      button('Reset offsets', () => reset(name, offsets, members, refresh)), deleteOffsets,
      button('Delete the group', () => remove(name, isQueue), 'dangerous')),
    diagnosis.answer, groupCharts(name, {signal, fail}), partitions.element, h('h2', null, 'Members'), people.element);
  await every(5, signal, refresh, fail);
}

/// The partitions of a member, and in a streams group its tasks.
function work(member) {
  const tasks = Object.entries(member.tasks ?? {}).filter(([, names]) => names.length > 0);
  return [
    ...Object.entries(member.partitions).map(([topic, numbers]) => h('div', null, `${topic}: ${numbers.join(', ')}`)),
    ...tasks.map(([role, names]) => h('div', null, h('small', null, `${role} tasks: ${names.join(', ')}`))),
  ];
}

const topicsOf = offsets => [...new Set(offsets.map(offset => offset.topic))];

function remove(group, isQueue) {
  openPlan({
    ...deletion(group),
    content: [
      paragraph('A client that uses this name again reads messages twice, or skips them.'),
      isQueue && paragraph('The topics and dead letters of this queue stay. ', anchor(queueLink(group), 'Its own page'), ' deletes them, too.'),
    ],
    request: (_, query) => send('DELETE', path`consumer-groups/${group}`, {query}),
    next: '#/groups',
  });
}

function removeOffsets(group, offsets, next) {
  openPlan({
    ...deletion(`offsets of ${group}`),
    content: field('Topic', select('topic', topicsOf(offsets)), 'The offsets in other topics stay.'),
    request: ({topic}, mode) => send('DELETE', path`consumer-groups/${group}/offsets`, {query: {...mode, topic}}),
    next,
  });
}

const TARGETS = {
  earliest: 'the first message', latest: 'the end: skip all', time: 'a time', shift: 'some messages back or on',
  last: 'some messages before the end', offset: 'an offset',
};

/// One of the targets, with the value of its input, as the API spells it.
function place(target, value) {
  switch (target) {
    case 'time': return String(new Date(value).getTime());
    case 'shift': return `${value < 0 ? '' : '+'}${Number(value)}`;
    case 'last': return `end-${Number(value)}`;
    case 'offset': return `offset:${Number(value)}`;
    default: return target;
  }
}

function reset(group, offsets, members, next) {
  const to = select('to', Object.entries(TARGETS));
  const inputs = [
    input('time', {type: 'datetime-local', step: 1, required: true, 'aria-label': 'Time'}),
    numberInput('shift', {value: -100, 'aria-label': 'Messages'}),
    numberInput('last', {min: 0, value: 100, 'aria-label': 'Messages before the end'}),
    numberInput('offset', {min: 0, value: 0, 'aria-label': 'Offset'}),
  ];
  const showInput = () => inputs.forEach(each => { each.hidden = each.disabled = each.name !== to.value; });
  to.addEventListener('input', showInput);
  showInput();
  openPlan({
    title: `Reset the offsets of ${group}`,
    action: 'Reset',
    content: [
      members.length > 0 && h('p', {class: 'problem'}, `The group has ${plural(members.length, 'member')}. Stop them first: until then this is only a preview.`),
      field('Topic', offsets.length ? select('topic', topicsOf(offsets)) : input('topic', {required: true})),
      field('Partition', numberInput('partition', {min: 0, placeholder: 'all'})), field('To', to), inputs,
    ],
    request: ({topic, partition, ...values}, {allow_loss = NO_LOSS, ...mode}) => send('POST', path`consumer-groups/${group}/offsets/reset`,
      {query: {allow_loss}, body: {...mode, topic, partition: partition ? Number(partition) : undefined, to: place(values.to, values[values.to])}}),
    describe: describeMoves,
    done: ({moves}) => `Reset ${plural(moves.length, 'offset')}`,
    next,
  });
}

function describeMoves({moves}) {
  const again = moves.reduce((sum, one) => sum + Math.max(0, (one.from ?? one.to) - one.to), 0);
  const row = (tag, cells) => h('tr', null, cells.map(cell => h(tag, {class: 'number'}, cell)));
  return [
    paragraph(again > 0 && `${plural(again, 'message')} would be read again.`, moves.every(one => one.from === one.to) && 'Nothing would change.'),
    h('table', null, row('th', ['Partition', 'From', 'To']), moves.map(one => row('td', [one.partition, one.from, one.to].map(count)))),
  ];
}
