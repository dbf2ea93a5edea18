// One queue: its messages by state, what holds it up, its settings, workers and partitions.

import {h, div, every, replace, paragraph, button, term, tile, heading, anchor, summaryLine} from './dom.js';
import {get, path, send} from './api.js';
import {Table} from './table.js';
import {duration, plural, exactly} from './format.js';
import {field, select, input, numberInput, deletion} from './dialog.js';
import {link} from './topics.js';
import {STATES, figure, lossBadge, oldest, pauseBadge, queueLink, stallList} from './queues.js';
import {delayedTab} from './delayed.js';
import {deadLettersTab} from './dead-letters.js';
import {groupCharts} from './flow.js';
import {openPlan} from './plan.js';
import {command} from './command.js';

/// Each tab fills its element, and returns a function that shows a new description of the queue.
const TABS = {'': ['Overview', overviewTab], delayed: ['Delayed', delayedTab], dead: ['Dead letters', deadLettersTab]};

export async function show(container, {parts, signal, fail}) {
  const name = parts[1];
  const tab = Object.hasOwn(TABS, parts[2]) ? parts[2] : '';
  const summary = summaryLine();
  const stalls = h('div');
  const tiles = h('dl', {class: 'tiles'});
  const content = div('content');
  container.append(
    h('p', {class: 'path'}, anchor('#/queues', 'Queues')),
    heading(name, summary), stalls, tiles,
    div('tabs', Object.entries(TABS).map(([id, [title]]) => h('a', {href: queueLink(name, id), 'aria-current': id === tab && 'page'}, title))),
    content);
  const refresh = async () => {
    const queue = await get(path`queues/${name}`, {}, signal);
    replace(summary, plural(queue.workers.length, 'worker'), queue.topics.map(topic => [' · reads ', anchor(link(topic), topic)]),
      pauseBadge(queue), lossBadge(queue.deleted_unread));
    replace(stalls, queue.paused && paragraph('Workers get no messages until the queue is resumed. Producers go on.'),
      stallList(queue.stalls), queue.warnings?.map(text => paragraph(command(text))));
    replace(tiles,
      Object.entries(STATES).map(([state, title]) => h('div', {'data-state': state}, term(title, figure(queue[state])))),
      tile('Oldest', oldest(queue)));
    await update(queue);
  };
  const update = TABS[tab][1](content, {name, signal, fail, refresh});
  await every(5, signal, refresh, fail);
}

function overviewTab(content, {name, signal, fail, refresh}) {
  let latest;
  const settings = h('dl');
  const pausing = h('span');
  const workers = new Table({
    label: 'Workers',
    key: worker => worker.member_id,
    empty: 'No workers: nobody takes messages from this queue now.',
    columns: [
      {name: 'Client', field: 'client_id', cell: worker => [worker.client_id, h('small', null, worker.member_id)]},
      {name: 'Address', field: 'client_host', cell: worker => worker.client_host.replace(/^\//, '')},
    ],
  });
  const partitions = new Table({
    label: 'Partitions',
    key: each => `${each.topic}/${each.partition}`,
    empty: 'The queue reads no topic that you may see.',
    columns: [
      {name: 'Topic', field: 'topic'},
      {name: 'Partition', number: true, field: 'partition'},
      ...['ready', 'in_flight', 'retrying'].map(state => ({name: STATES[state], number: true, field: state, format: figure})),
      {name: 'Oldest', number: true, wide: true, field: 'oldest_age_ms', cell: oldest},
    ],
  });
  content.append(
    groupCharts(name, {signal, fail}),
    div('toolbar',
      pausing,
      button('Change the settings', () => latest && change(latest, refresh)),
      button('Purge the queue', () => purge(name, refresh), 'dangerous'),
      button('Delete the queue', () => remove(name), 'dangerous')),
    h('h2', null, 'Settings'), settings, h('h2', null, 'Workers'), workers.element, h('h2', null, 'Partitions'), partitions.element);
  return queue => {
    latest = queue;
    // a user who may not see the state gets both
    replace(pausing,
      queue.paused !== true && button('Pause the queue', () => pause(name, refresh)),
      queue.paused !== false && button('Resume the queue', () => resume(name, refresh), 'primary'));
    replace(settings, Object.entries(describe(queue)).map(([title, text]) => term(title, text ?? figure(null))));
    workers.update(queue.workers);
    partitions.update(queue.partitions);
  };
}

/// The settings in words; null where they are unknown.
function describe({settings, dead_letter_topic: deadLetters}) {
  const time = ms => ms === null ? null : ms < 0 ? 'for ever' : ms === 0 ? 'none' : duration(ms / 1000);
  return {
    Retries: settings.retries === null ? null : `${settings.retries} (${settings.retries + 1} deliveries in all)`,
    Backoff: settings.backoff_ms ? `${time(settings.backoff_ms)}, doubling up to ${time(settings.max_backoff_ms)}` : time(settings.backoff_ms),
    Order: settings.order,
    Priority: settings.priority === null ? null : settings.priority ? 'on' : 'off',
    Lock: time(settings.lock_ms),
    'Time to live': settings.ttl_ms === 0 ? 'only by the header expire-after' : time(settings.ttl_ms),
    Delay: time(settings.delay_ms),
    'Dead letters': deadLetters === null ? 'off' : deadLetters + (settings.keep_dead_ms === null ? '' : `, kept ${time(settings.keep_dead_ms)}`),
  };
}

const UNITS = {ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000};

const TIMES = {
  backoff_ms: 'Backoff', max_backoff_ms: 'Longest backoff', lock_ms: 'Lock', delay_ms: 'Delay', ttl_ms: 'Time to live', keep_dead_ms: 'Keep dead letters',
};

const timeText = ms => ms === null ? '' : ms < 0 ? 'forever' : exactly(ms, UNITS);

/// A time is sent as it was typed, because the node parses it. It would take a number for milliseconds, which the
/// labels do not say.
function fieldValue(name, text) {
  if (name in TIMES && Number(text) > 0) throw new Error(`${TIMES[name]}: '${text}' needs one of the units ms, s, m, h, d, w.`);
  return name === 'priority' ? text === 'true' : name === 'retries' ? Number(text) : text;
}

/// Sends only what the user has changed: the other settings may be unknown, or need other permissions.
function change({name, settings}, next) {
  const choice = (key, choices) => select(key, settings[key] === null ? ['', ...choices] : choices, String(settings[key]));
  const shown = key => key in TIMES ? timeText(settings[key]) : String(settings[key]);
  const changes = values => Object.entries(values).map(([key, text]) => [key, text.trim()])
    .filter(([key, text]) => text && text !== shown(key)).map(([key, text]) => [key, fieldValue(key, text)]);
  openPlan({
    title: `Settings of ${name}`,
    action: 'Change',
    content: div('pair triple',
      field('Retries', numberInput('retries', {value: settings.retries})),
      field('Order', choice('order', ['none', 'key'])),
      field('Priority', choice('priority', [['false', 'off'], ['true', 'on']])),
      Object.entries(TIMES).map(([key, label]) => field(label, input(key, {value: timeText(settings[key]), placeholder: 'unchanged'}))),
      h('small', null, 'Write times as 500ms, 30s, 1h30m, 7d or forever.')),
    request: (values, query) => send('PATCH', path`queues/${name}`, {query, body: Object.fromEntries(changes(values))}),
    done: `Changed ${name}`,
    next,
  });
}

function pause(name, next) {
  openPlan({
    title: `Pause ${name}?`,
    action: 'Pause',
    content: paragraph('Workers get no more messages, and can finish those that they have. Producers go on.'),
    request: (_, query) => send('POST', path`queues/${name}/pause`, {query, body: {}}),
    done: `Paused ${name}`,
    next,
  });
}

function resume(name, next) {
  openPlan({
    title: `Resume ${name}?`,
    action: 'Resume',
    content: paragraph('Workers get its messages again.'),
    request: (_, query) => send('POST', path`queues/${name}/resume`, {query, body: {}}),
    done: `Resumed ${name}`,
    next,
  });
}

function purge(name, next) {
  openPlan({
    title: `Purge ${name}?`,
    action: 'Purge',
    dangerous: true,
    content: paragraph('No worker will get the messages that are in the queue now. Its dead letters stay.'),
    request: (_, query) => send('POST', path`queues/${name}/purge`, {query, body: {}}),
    done: result => `Purged ${result.purged === null ? 'all messages' : plural(result.purged + result.purged_delayed, 'message')}`,
    next,
  });
}

function remove(name) {
  openPlan({
    ...deletion(name),
    confirmWith: name,
    request: (_, query) => send('DELETE', path`queues/${name}`, {query}),
    describe: ({deleted_topics: topics}) => paragraph(topics.length ? `This deletes ${topics.join(' and ')} with all messages and views.` : 'Its topics stay.'),
    next: '#/queues',
  });
}
