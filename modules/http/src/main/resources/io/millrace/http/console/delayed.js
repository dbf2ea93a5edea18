// The delayed messages of a queue that wait, their cancellation and their purge.

import {h, div, button, replace} from './dom.js';
import {get, path, send} from './api.js';
import {Table} from './table.js';
import {plural, time} from './format.js';
import {errorBox} from './problem.js';
import {line} from './messages.js';
import {openDialog} from './dialog.js';
import {openPlan} from './plan.js';

const MAX_SHOWN = 100;

/// A tab of queue.js.
export function delayedTab(content, {signal, refresh}) {
  const toolbar = div('toolbar');
  const status = h('div', {class: 'status', role: 'status'});
  const table = new Table({
    label: 'Delayed messages',
    key: message => message.place,
    empty: 'No delayed messages wait.',
    columns: [
      {name: 'Due', field: 'due', format: time},
      {name: 'Topic', wide: true, cell: message => message.topic},
      {name: 'Key', cell: message => message.omitted ? '' : line(message.key, message.key_encoding)},
      {name: 'Value', cell: message => message.omitted ? h('i', null, 'too large to show') : line(message.value, message.encoding)},
      {name: 'Cancellation', cell: message => message.omitted || message.key === null ? '' : button('Cancel by key', () => cancel(message, refresh), 'small')},
    ],
  });
  content.append(toolbar, table.element, status);
  return async ({topics}) => {
    const pages = await Promise.all(topics.map(topic =>
      get(path`topics/${topic}/delayed/messages`, {max: MAX_SHOWN, as_text: true}, signal).catch(problem => ({topic, problem, messages: []}))));
    if (signal.aborted) return;
    table.update(pages.flatMap(({topic, messages}) => messages.map((message, i) => ({...message, topic, place: `${topic}/${i}`}))));
    table.element.hidden = pages.every(page => page.problem);
    replace(status, pages.map(page => page.problem ? errorBox(page.problem)
      : page.next && h('p', null, `These are the first that are due in ${page.topic}. More wait behind them.`)));
    replace(toolbar, pages.filter(page => page.messages.length).map(({topic}) =>
      h('button', {'data-topic': topic, click: () => purge(topic, refresh)}, topics.length > 1 ? `Purge those of ${topic}` : 'Purge delayed messages')));
  };
}

function cancel({topic, key, key_encoding}, next) {
  openDialog({
    title: `Cancel delayed messages of ${topic}?`,
    action: 'Cancel them',
    dangerous: true,
    content: h('p', null, 'No waiting message with this key will be delivered: ', line(key, key_encoding)),
    submit: () => send('POST', path`topics/${topic}/delayed/cancel`, {body: {key, key_encoding}}),
    done: ({matched}) => matched === null ? 'Cancelled the messages, which could not be counted' : `Cancelled ${plural(matched, 'delayed message')}`,
    next,
  });
}

function purge(topic, next) {
  openPlan({
    title: `Purge the delayed messages of ${topic}?`,
    action: 'Purge',
    dangerous: true,
    request: (_, query) => send('DELETE', path`topics/${topic}/delayed`, {query}),
    done: result => `Purged ${plural(result.deleted_messages, 'delayed message')}`,
    next,
  });
}
