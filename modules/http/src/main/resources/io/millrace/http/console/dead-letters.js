// The dead letters of a queue: reading them, sending them back, and deleting them.

import {h, replace} from './dom.js';
import {get, path, send} from './api.js';
import {Table} from './table.js';
import {count, plural, time} from './format.js';
import {field, openDialog} from './dialog.js';
import {costList} from './costs.js';
import {note} from './note.js';
import {problemText} from './problem.js';
import {all, line} from './messages.js';

const MAX_SHOWN = 100;

/// A tab of queue.js.
export function deadLettersTab(content, {name, signal, refresh}) {
  let topic = null;
  const toolbar = h('div', {class: 'toolbar', hidden: true},
    h('button', {class: 'primary', click: () => redrive(name, refresh)}, 'Redrive'),
    h('button', {click: () => purge(topic, refresh)}, 'Purge dead letters'));
  const status = h('p', {class: 'status', role: 'status'});
  const place = ({message}) => `${message.partition}:${message.offset}`;
  const table = new Table({
    label: 'Dead letters',
    key: letter => `${place(letter)}/${letter.message.timestamp}`,
    empty: 'No dead letters.',
    columns: [
      {name: 'Time', sort: letter => letter.message.timestamp, format: time},
      {name: 'State', sort: letter => letter.state ?? '', cell: letter => h('span', {class: letter.state === 'waiting' ? 'badge warn' : 'badge'}, letter.state ?? '?')},
      {name: 'Reason', sort: letter => letter.reason ?? '', cell: letter => (letter.reason ?? '').slice(0, 200)},
      {name: 'Deliveries', number: true, wide: true, sort: letter => letter.deliveries, format: count},
      {name: 'Key', wide: true, cell: ({message}) => line(message.key, message.key_encoding)},
      {name: 'Value', cell: ({message}) => line(message.value, message.encoding)},
      {name: 'Details', cell: letter => h('button', {class: 'small', click: () => read(letter)}, 'Read')},
    ],
  });
  const read = letter => openDialog({
    title: `Dead letter ${place(letter)}`, action: 'Close', submit: () => {},
    content: h('div', {class: 'details'}, all(letter.source?.topic ?? topic, letter.message)),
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
    return await get(path`dlq/${queue.dead_letter_topic}`, {group: queue.name, max: MAX_SHOWN}, signal);
  } catch (problem) {
    if (problem.status === 404) return none;
    throw problem;
  }
}

/// A dialog that says what `request` would do with its present inputs, before it does that.
function openWithPreview({request, describe, onDone, content, ...options}) {
  const preview = h('div', {class: 'preview', role: 'status'});
  let latest = 0;
  const update = async () => {
    const own = ++latest;
    const shown = await request(true).then(
      result => [costList(result.costs ?? []), h('p', null, describe(result))], problem => h('div', {class: 'error'}, problemText(problem)));
    if (own === latest) replace(preview, shown);
  };
  openDialog({...options, content: [content, preview], submit: async () => onDone(await request(false))}).addEventListener('change', update);
  update();
}

function redrive(queue, onSent) {
  const to = h('select', {name: 'to'},
    h('option', {value: 'group'}, 'this queue only'), h('option', {value: 'topic'}, 'the topic: all its groups get them again'));
  const reason = h('input', {name: 'reason', placeholder: 'any', autocomplete: 'off'});
  openWithPreview({
    title: `Redrive the dead letters of ${queue}`,
    action: 'Send',
    content: [field('Send them to', to), field('Only if the reason contains', reason)],
    request: isPreview => send('POST', path`queues/${queue}/redrive`, {body: {to: to.value, ...(reason.value && {reason: reason.value}), dry_run: isPreview}}),
    describe: result => `${plural(result.redriven, 'message')} would be sent. ${leftOut(result)}`,
    onDone: async result => {
      note(`Sent ${plural(result.redriven, 'message')}. ${leftOut(result)}`);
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

function purge(topic, onPurged) {
  const which = h('select', {name: 'which'},
    h('option', {value: 'redriven'}, 'those that were sent back'), h('option', {value: 'all'}, 'all, of every group that uses this topic'));
  openWithPreview({
    title: `Purge ${topic}`,
    action: 'Purge',
    dangerous: true,
    content: field('Delete', which),
    request: isPreview => send('POST', path`dlq/${topic}/purge`, {body: {redriven: which.value === 'redriven', dry_run: isPreview}}),
    describe: result => `${plural(result.deleted_messages, 'dead letter')} would be deleted permanently.`,
    onDone: async result => {
      note(`Deleted ${plural(result.deleted_messages, 'dead letter')}${result.more ? '. There are more' : ''}`);
      await onPurged();
    },
  });
}
