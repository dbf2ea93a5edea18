// One consumer group: what it has read, its members, a reset of its offsets, and its deletion.

import {h, every, replace} from './dom.js';
import {get, path, send} from './api.js';
import {why} from './why.js';
import {Table} from './table.js';
import {count, duration, plural} from './format.js';
import {field, openDialog} from './dialog.js';
import {costList, costPreview} from './costs.js';
import {note} from './note.js';
import {problemText} from './problem.js';
import {link} from './topics.js';
import {queueLink, lossBadge, stallList} from './queues.js';
import {stateBadge, total} from './groups.js';

export async function show(container, {parts, signal, fail}) {
  const name = parts[1];
  const summary = h('p', {class: 'summary'});
  const stalls = h('div');
  const diagnosis = why('Why is it behind?', path`consumer-groups/${name}/why`, signal);
  let isQueue = false;
  let members = [];
  let offsets = [];
  const reader = offset => members.find(member => member.partitions[offset.topic]?.includes(offset.partition));
  const partitions = new Table({
    label: 'Offsets',
    key: offset => `${offset.topic}/${offset.partition}`,
    empty: 'The group has committed no offsets.',
    columns: [
      {name: 'Topic', sort: offset => offset.topic, cell: offset => h('a', {href: link(offset.topic)}, offset.topic)},
      {name: 'Partition', number: true, sort: offset => offset.partition},
      {name: 'Next to read', number: true, wide: true, sort: offset => offset.offset, format: count},
      {name: 'End', number: true, wide: true, sort: offset => offset.high_watermark, format: count},
      {name: 'Lag', number: true, sort: offset => offset.lag, format: count},
      {name: 'Behind', number: true, sort: offset => offset.lag_seconds, format: duration},
      {name: 'Member', wide: true, sort: offset => reader(offset)?.client_id ?? '', cell: offset => reader(offset)?.client_id ?? '–'},
    ],
  });
  const people = new Table({
    label: 'Members',
    key: member => member.member_id,
    empty: 'No members: nobody reads as this group now.',
    columns: [
      {name: 'Client', sort: member => member.client_id, cell: member => [member.client_id, h('small', null, member.member_id)]},
      {name: 'Address', wide: true, sort: member => member.client_host, cell: member => member.client_host.replace(/^\//, '')},
      {name: 'Reads', cell: work},
    ],
  });
  const refresh = async () => {
    const [group, committed] = await Promise.all([
      get(path`consumer-groups/${name}`, {}, signal), get(path`consumer-groups/${name}/offsets`, {}, signal)]);
    isQueue = group.type === 'share';
    members = group.members;
    offsets = [...committed.offsets, ...committed.uncommitted];
    const lag = total(offsets);
    replace(summary, stateBadge(group.state), ' ', [
      plural(members.length, 'member'), lag.records === null ? 'lag unknown' : `${plural(lag.records, 'message')} behind`, lag.seconds ? duration(lag.seconds) : '',
    ].filter(Boolean).join(' · '), lossBadge(offsets.reduce((sum, offset) => sum + (offset.deleted_unread ?? 0), 0)));
    replace(stalls, stallList(group.stalls ?? []));
    partitions.update(offsets);
    people.update(members);
  };
  container.append(
    h('p', {class: 'path'}, h('a', {href: '#/groups'}, 'Consumer groups')),
    h('div', {class: 'title'}, h('h1', null, name), summary), stalls,
    h('div', {class: 'toolbar'}, diagnosis.button,
      h('button', {click: () => reset(name, offsets, members, refresh)}, 'Reset offsets'),
      h('button', {class: 'dangerous', click: () => remove(name, isQueue, members)}, 'Delete the group')),
    diagnosis.answer, partitions.element, h('h2', null, 'Members'), people.element);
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

function remove(group, isQueue, members) {
  openDialog({
    title: `Delete ${group}?`,
    action: 'Delete',
    dangerous: true,
    content: [
      members.length > 0 && h('p', {class: 'problem'}, `The group has ${plural(members.length, 'member')}. Stop them first.`),
      members.length === 0 && costPreview(send('DELETE', path`consumer-groups/${group}`, {query: {dry_run: true}})),
      h('p', null, 'A client that uses this name again reads messages twice, or skips them.'),
      isQueue && h('p', null, 'The topics and dead letters of this queue stay. ', h('a', {href: queueLink(group)}, 'Its own page'), ' deletes them, too.'),
    ],
    submit: async () => {
      await send('DELETE', path`consumer-groups/${group}`);
      note(`Deleted ${group}`);
      location.hash = '#/groups';
    },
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

/// Asks where to, shows what would change, and changes it.
function reset(group, offsets, members, onMoved) {
  const topics = [...new Set(offsets.map(offset => offset.topic))];
  const to = h('select', {name: 'to'}, Object.entries(TARGETS).map(([value, text]) => h('option', {value}, text)));
  const inputs = {
    time: h('input', {name: 'time', type: 'datetime-local', step: 1, 'aria-label': 'Time'}),
    shift: h('input', {name: 'shift', type: 'number', value: '-100', 'aria-label': 'Messages'}),
    last: h('input', {name: 'last', type: 'number', min: 0, value: '100', 'aria-label': 'Messages before the end'}),
    offset: h('input', {name: 'offset', type: 'number', min: 0, value: '0', 'aria-label': 'Offset'}),
  };
  const preview = h('div', {class: 'preview', role: 'status'});
  const topic = topics.length
    ? h('select', {name: 'topic'}, topics.map(one => h('option', {value: one}, one)))
    : h('input', {name: 'topic', required: true});
  const partition = h('input', {name: 'partition', type: 'number', min: 0, placeholder: 'all'});
  const body = isPreview => ({
    topic: topic.value,
    ...(partition.value === '' ? {} : {partition: Number(partition.value)}),
    to: place(to.value, inputs[to.value]?.value),
    dry_run: isPreview,
  });
  const request = isPreview => send('POST', path`consumer-groups/${group}/offsets/reset`, {body: body(isPreview)});
  let latest = 0;
  const update = async () => {
    for (const [name, input] of Object.entries(inputs)) input.hidden = to.value !== name;
    if (!topic.value || to.value === 'time' && !inputs.time.value) return replace(preview);
    const own = ++latest;
    try {
      const {moves, costs} = await request(true);
      if (own !== latest) return undefined;
      const again = moves.reduce((sum, one) => sum + Math.max(0, (one.from ?? one.to) - one.to), 0);
      replace(preview,
        costList(costs),
        h('p', null, again > 0 && `${plural(again, 'message')} would be read again.`, moves.every(one => one.from === one.to) && 'Nothing would change.'),
        h('table', null, h('thead', null, h('tr', null, ['Partition', 'From', 'To'].map(title => h('th', {class: 'number'}, title)))),
          h('tbody', null, moves.map(one => h('tr', null, [one.partition, count(one.from), count(one.to)].map(cell => h('td', {class: 'number'}, cell)))))));
    } catch (problem) {
      if (own === latest) replace(preview, h('div', {class: 'error'}, problemText(problem)));
    }
    return undefined;
  };
  openDialog({
    title: `Reset the offsets of ${group}`,
    action: 'Reset',
    content: [
      members.length > 0 && h('p', {class: 'problem'}, `The group has ${plural(members.length, 'member')}. Stop them first: until then this is only a preview.`),
      field('Topic', topic), field('Partition', partition), field('To', to), Object.values(inputs), preview,
    ],
    submit: async () => {
      const {moves} = await request(false);
      note(`Reset ${plural(moves.length, 'offset')}`);
      await onMoved();
    },
  }).addEventListener('input', update);
  update();
}
