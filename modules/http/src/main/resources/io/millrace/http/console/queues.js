// The queues, with their messages by state.

import {h, div, every, replace, button, heading, anchor, badge} from './dom.js';
import {get, send} from './api.js';
import {PAGE_ROWS, Table, searchField, matches} from './table.js';
import {count, duration} from './format.js';
import {openDialog, field, select, numberInput, checkbox, nameField} from './dialog.js';
import {Rates, rateColumns, trendColumn} from './metrics.js';
import {note} from './note.js';
import {withConsent} from './plan.js';

/// The states of messages, by their fields.
export const STATES = {ready: 'Ready', in_flight: 'In flight', retrying: 'Retrying', delayed: 'Delayed', dead: 'Dead'};

export async function show(container, {signal, fail}) {
  const search = searchField('Filter by name');
  const missing = h('div', {class: 'error', role: 'alert'});
  let queues = [];
  const rates = new Rates({signal, fail}, () => queues.length && update());
  const ratesOf = queue => rates.groups.get(queue.name);
  const table = new Table({
    label: 'Queues',
    key: queue => queue.name,
    empty: 'No queues. Create one, or read a topic as a member of a share group.',
    columns: [
      {name: 'Queue', field: 'name', cell: queue => [
        anchor(queueLink(queue.name), queue.name), ' ', pauseBadge(queue), queue.stalls.length > 0 && badge('held up', 'bad'),
        lossBadge(queue.deleted_unread)]},
      ...Object.entries(STATES).map(([state, name]) =>
        ({name, number: true, wide: state === 'retrying' || state === 'delayed', field: state, format: figure})),
      {name: 'Oldest', number: true, field: 'oldest_age_ms', cell: oldest},
      {name: 'Workers', number: true, wide: true, field: 'worker_count', format: figure},
      ...rateColumns(ratesOf),
      trendColumn(ratesOf),
    ],
  });
  const update = () => table.update(queues.filter(queue => matches(queue.name, search)));
  search.addEventListener('input', update);
  container.append(
    heading('Queues', button('Create a queue', createQueue, 'primary')),
    missing, div('filters', search), table.element);
  const load = async selection => {
    const listing = await get('queues', selection, signal);
    queues = listing.queues;
    replace(missing, listing.silent_nodes.map(node => h('p', null, `Node ${node} does not list its groups, so queues may be missing.`)));
    update();
    if (listing.more) await load({});
  };
  // counting takes time for each queue, so an empty table gets one page first
  await every(5, signal, () => load(queues.length ? {} : {max: PAGE_ROWS}), fail);
}

export function queueLink(queue, page = '') {
  return `#/queues/${encodeURIComponent(queue)}${page && '/' + page}`;
}

/// A number that may be unknown.
export function figure(number) {
  return number === null ? h('span', {title: 'unknown: you may not see it, or a node does not tell it'}, '?') : count(number);
}

/// The age of the oldest unfinished message of a queue or a partition.
export function oldest(counts) {
  if (counts.oldest_age_ms !== null) return duration(counts.oldest_age_ms / 1000);
  return [counts.ready, counts.in_flight, counts.retrying].every(number => number === 0) ? '–' : figure(null);
}

export const pauseBadge = queue => queue.paused === true && badge('paused', 'warn');

/// Nothing unless messages were deleted before their group had read them.
export const lossBadge = messages => messages > 0 && badge(`${count(messages)} deleted unread`, 'bad');

/// What holds a share group up, and what to do.
export function stallList(stalls) {
  return stalls.map(stall => div('problem stall',
    h('strong', null, `Held up in ${stall.topic}, ${stall.partitions.length === 1 ? 'partition' : 'partitions'} ${stall.partitions.join(', ')}: ${stall.cause}`),
    h('p', null, stall.advice)));
}

function createQueue() {
  openDialog({
    title: 'Create a queue',
    action: 'Create',
    content: [
      nameField(),
      field('Retries', numberInput('retries', {min: 1, placeholder: 'default'}), 'After the first delivery. Then a message becomes a dead letter'),
      field('Seconds before the first retry', numberInput('backoff', {min: 0, step: 'any', placeholder: '1'}), 'The pause doubles with each retry'),
      field('Order', select('order', [['none', 'any'], ['key', 'one message of a key at a time']])),
      field('Deliver messages for', select('ttl', [['', 'ever'], [60_000, 'a minute'], [3_600_000, 'an hour'], [86_400_000, 'a day'], [604_800_000, 'a week']])),
      field('Partitions', numberInput('partitions', {min: 1, placeholder: 'default'})),
      checkbox('priority', 'Messages with a higher number in the header priority come first'),
    ],
    submit: async values => {
      const given = (text, factor = 1) => text === '' ? null : Math.round(Number(text) * factor);
      const {warnings = []} = await withConsent('Create', loss => send('POST', 'queues', {query: {allow_loss: loss}, body: {
        name: values.name, retries: given(values.retries), backoff_ms: given(values.backoff, 1000), order: values.order,
        ttl_ms: given(values.ttl), num_partitions: given(values.partitions), priority: 'priority' in values,
      }}));
      [`Created ${values.name}`, ...warnings].forEach(note);
      location.hash = queueLink(values.name);
    },
  });
}
