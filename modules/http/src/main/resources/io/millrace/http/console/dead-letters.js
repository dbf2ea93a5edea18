// The dead letters of a queue: reading them, sending them back, and deleting them.

import {h, div, replace, button, badge} from './dom.js';
import {get, path, send} from './api.js';
import {Table} from './table.js';
import {count, plural, time} from './format.js';
import {field, openDialog, select, input} from './dialog.js';
import {all, line} from './messages.js';
import {openPlan} from './plan.js';

const MAX_SHOWN = 100;

/// A tab of queue.js.
export function deadLettersTab(content, {name, signal, refresh}) {
  let topic = null;
  const toolbar = h('div', {class: 'toolbar', hidden: true},
    button('Redrive', () => redrive(name, refresh), 'primary'),
    button('Purge dead letters', () => purge(topic, refresh)));
  const status = h('p', {class: 'status', role: 'status'});
  const place = ({message}) => `${message.partition}:${message.offset}`;
  const table = new Table({
    label: 'Dead letters',
    key: letter => `${place(letter)}/${letter.message.timestamp}`,
    empty: 'No dead letters.',
    columns: [
      {name: 'Time', sort: letter => letter.message.timestamp, format: time},
      {name: 'State', sort: letter => letter.state ?? '', cell: letter => badge(letter.state ?? '?', letter.state === 'waiting' ? 'warn' : '')},
      {name: 'Reason', sort: letter => letter.reason ?? '', cell: letter => (letter.reason ?? '').slice(0, 200)},
      {name: 'Deliveries', number: true, wide: true, field: 'deliveries', format: count},
      {name: 'Key', wide: true, cell: ({message}) => line(message.key, message.key_encoding)},
      {name: 'Value', cell: ({message}) => line(message.value, message.encoding)},
      {name: 'Details', cell: letter => button('Read', () => read(letter), 'small')},
    ],
  });
  const read = letter => openDialog({
    title: `Dead letter ${place(letter)}`, action: 'Close', submit: () => {},
    content: div('details', all(letter.source?.topic ?? topic, letter.message)),
  });
  content.append(toolbar, table.element, status);
  return async queue => {
    topic = queue.dead_letter_topic;
    const found = await lettersOf(queue, signal);
    table.update(found.dead_letters);
    toolbar.hidden = found.dead_letters.length === 0;
    replace(status, found.more && `These are the first. The topic ${topic} has more, and can be searched.`);
  };
}

/// The cluster may create the topic only with the first dead letter.
async function lettersOf(queue, signal) {
  const none = {dead_letters: [], more: false};
  if (queue.dead_letter_topic === null) return none;
  try {
    return await get(path`dlq/${queue.dead_letter_topic}`, {group: queue.name, max: MAX_SHOWN, as_text: true}, signal);
  } catch (problem) {
    if (problem.status === 404) return none;
    throw problem;
  }
}

function redrive(queue, onSent) {
  openPlan({
    title: `Redrive the dead letters of ${queue}`,
    action: 'Send',
    content: [
      field('Send them to', select('to', [['group', 'this queue only'], ['topic', 'the topic: all its groups get them again']])),
      field('Only if the reason contains', input('reason', {placeholder: 'any'})),
    ],
    request: ({to, reason}, mode) => send('POST', path`queues/${queue}/redrive`, {body: {...mode, to, reason: reason || undefined}}),
    describe: result => `${plural(result.redriven, 'message')} would be sent. ${leftOut(result)}`,
    done: result => `Sent ${plural(result.redriven, 'message')}. ${leftOut(result)}`,
    next: async result => {
      await onSent();
      if (result.failed) throw new Error(`${plural(result.failed, 'dead letter')} cannot be sent: ${result.failures[0].reason}`);
    },
  });
}

function leftOut(result) {
  const lost = result.without_source + result.without_content;
  return [
    lost > 0 && `${count(lost)} left out: their topic or their content is gone.`,
    ...result.unconfirmed.map(left => `${count(left.messages)} left out: ${left.reason}.`),
    result.more && 'There are more: repeat the redrive.',
  ].filter(Boolean).join(' ');
}

function purge(topic, next) {
  openPlan({
    title: `Purge ${topic}`,
    action: 'Purge',
    dangerous: true,
    content: field('Delete', select('which', [['redriven', 'those that were sent back'], ['all', 'all, of every group that uses this topic']])),
    request: ({which}, {allow_loss, ...mode}) => send('POST', path`dlq/${topic}/purge`, {query: {allow_loss}, body: {...mode, redriven: which === 'redriven'}}),
    describe: result => `${plural(result.deleted_messages, 'dead letter')} would be deleted permanently.`,
    done: result => `Deleted ${plural(result.deleted_messages, 'dead letter')}${result.more ? '. There are more' : ''}`,
    next,
  });
}
