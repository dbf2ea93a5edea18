// One queue: its messages by state, what holds it up, its settings, workers and partitions.

import {h, every, replace} from './dom.js';
import {get, path, send} from './api.js';
import {Table} from './table.js';
import {duration, plural} from './format.js';
import {field, openDialog} from './dialog.js';
import {costPreview} from './costs.js';
import {note} from './note.js';
import {link} from './topics.js';
import {STATES, figure, lossBadge, oldest, queueLink, stallList} from './queues.js';
import {delayedTab} from './delayed.js';
import {deadLettersTab} from './dead-letters.js';

/// Each tab fills its element, and returns a function that shows a new description of the queue.
const TABS = {'': ['Overview', overviewTab], delayed: ['Delayed', delayedTab], dead: ['Dead letters', deadLettersTab]};

export async function show(container, {parts, signal, fail}) {
  const name = parts[1];
  const tab = Object.hasOwn(TABS, parts[2]) ? parts[2] : '';
  const summary = h('p', {class: 'summary'});
  const stalls = h('div');
  const tiles = h('dl', {class: 'tiles'});
  const content = h('div', {class: 'content'});
  container.append(
    h('p', {class: 'path'}, h('a', {href: '#/queues'}, 'Queues')),
    h('div', {class: 'title'}, h('h1', null, name), summary), stalls, tiles,
    h('div', {class: 'tabs'}, Object.entries(TABS).map(([id, [title]]) => h('a', {href: queueLink(name, id), 'aria-current': id === tab && 'page'}, title))),
    content);
  const refresh = async () => {
    const queue = await get(path`queues/${name}`, {}, signal);
    replace(summary, plural(queue.workers.length, 'worker'), queue.topics.map(topic => [' · reads ', h('a', {href: link(topic)}, topic)]),
      lossBadge(queue.deleted_unread));
    replace(stalls, stallList(queue.stalls));
    replace(tiles,
      Object.entries(STATES).map(([state, title]) => h('div', {'data-state': state}, h('dt', null, title), h('dd', null, figure(queue[state])))),
      h('div', null, h('dt', null, 'Oldest'), h('dd', null, oldest(queue))));
    await update(queue);
  };
  const update = TABS[tab][1](content, {name, signal, refresh});
  await every(5, signal, refresh, fail);
}

function overviewTab(content, {name, refresh}) {
  const settings = h('dl');
  const workers = new Table({
    label: 'Workers',
    key: worker => worker.member_id,
    empty: 'No workers: nobody takes messages from this queue now.',
    columns: [
      {name: 'Client', sort: worker => worker.client_id, cell: worker => [worker.client_id, h('small', null, worker.member_id)]},
      {name: 'Address', sort: worker => worker.client_host, cell: worker => worker.client_host.replace(/^\//, '')},
    ],
  });
  const partitions = new Table({
    label: 'Partitions',
    key: each => `${each.topic}/${each.partition}`,
    empty: 'The queue reads no topic that you may see.',
    columns: [
      {name: 'Topic', sort: each => each.topic},
      {name: 'Partition', number: true, sort: each => each.partition},
      ...['ready', 'in_flight', 'retrying'].map(state => ({name: STATES[state], number: true, sort: each => each[state], cell: each => figure(each[state])})),
      {name: 'Oldest', number: true, wide: true, sort: each => each.oldest_age_ms, cell: oldest},
    ],
  });
  content.append(
    h('div', {class: 'toolbar'},
      h('button', {click: () => purge(name, refresh)}, 'Purge the queue'),
      h('button', {class: 'dangerous', click: () => remove(name)}, 'Delete the queue')),
    h('h2', null, 'Settings'), settings, h('h2', null, 'Workers'), workers.element, h('h2', null, 'Partitions'), partitions.element);
  return queue => {
    replace(settings, Object.entries(describe(queue)).map(([title, text]) => [h('dt', null, title), h('dd', null, text ?? figure(null))]));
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

function purge(name, onPurged) {
  openDialog({
    title: `Purge ${name}`,
    action: 'Purge',
    dangerous: true,
    content: [
      h('p', null, 'No worker will get the messages that are in the queue now. Its dead letters stay.'),
      costPreview(send('POST', path`queues/${name}/purge`, {query: {dry_run: true}, body: {}})),
    ],
    submit: async () => {
      const result = await send('POST', path`queues/${name}/purge`, {body: {}});
      note(`Purged ${result.purged === null ? 'all messages' : plural(result.purged + result.purged_delayed, 'message')}`);
      await onPurged();
    },
  });
}

async function remove(name) {
  const preview = h('p', {role: 'status'});
  const request = isPreview => send('DELETE', path`queues/${name}`, {query: {dry_run: isPreview}});
  const dryRun = request(true);
  openDialog({
    title: `Delete ${name}`,
    action: 'Delete',
    dangerous: true,
    content: [preview, costPreview(dryRun), field('Type the name of the queue', h('input', {name: 'name', required: true, autocomplete: 'off'}))],
    submit: async values => {
      if (values.name !== name) throw new Error('That is not the name of the queue.');
      await request(false);
      note(`Deleted ${name}`);
      location.hash = '#/queues';
    },
  });
  replace(preview, await dryRun.then(
    ({deleted_topics: topics}) => topics.length ? `This deletes ${topics.join(' and ')} with all messages and views.` : 'Its topics stay.',
    () => ''));
}
