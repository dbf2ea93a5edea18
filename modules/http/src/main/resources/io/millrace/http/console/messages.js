// The messages of a topic: search, live view, download, and writing one.

import {h, div, replace, term} from './dom.js';
import {get, path, Problem} from './api.js';
import {count, csv, isJson, plural, prettyJson, time} from './format.js';
import {download} from './dialog.js';
import {problemText} from './problem.js';
import {link} from './topics.js';
import {copyButton} from './command.js';
import {coloured} from './json.js';
import {toBytes, toText} from './original.js';
import {produce} from './produce.js';

/// How many messages a search finds before it asks whether to go on.
const PAGE = 50;

/// The live view forgets older ones.
const MAX_LIVE = 500;

/// The fields below "More filters".
const FURTHER_FIELDS = ['key', 'header', 'since', 'until', 'order'];

const FILTERS = ['text', 'field', 'partition', 'from_offset', 'key', 'header', 'since', 'until'];

const DECODINGS = {
  '': 'automatic', schema: 'schema, no union types', text: 'text', hex: 'hex',
  short: 'Short', int: 'Integer', long: 'Long', float: 'Float', double: 'Double',
};

export async function showMessages(content, topic, {query, signal}) {
  const input = (name, attributes) => h('input', {name, value: query.get(name) || '', autocomplete: 'off', ...attributes});
  const select = (name, choices) => h('select', {name, change: () => form.requestSubmit()},
    Object.entries(choices).map(([value, label]) => h('option', {value, selected: (query.get(name) || '') === value}, label)));
  const form = h('form', {class: 'search', role: 'search'},
    input('text', {type: 'search', placeholder: 'Key, value or header', 'aria-label': 'Text'}),
    h('button', {type: 'submit', class: 'primary'}, 'Search'),
    div('fields',
      h('label', null, 'Field of the value', input('field', {placeholder: 'path.to.field=value'})),
      h('label', null, 'Partition', input('partition', {type: 'number', min: 0, placeholder: 'all'})),
      h('label', null, 'Jump to offset', input('from_offset', {type: 'number', min: 0})),
      h('label', null, 'Keys as', select('key_as', DECODINGS)),
      h('label', null, 'Values as', select('value_as', DECODINGS))),
    h('details', {open: FURTHER_FIELDS.some(name => query.get(name))},
      h('summary', null, 'More filters'),
      div('fields',
        h('label', null, 'Key', input('key')),
        h('label', null, 'Header', input('header', {placeholder: 'name or name=value'})),
        h('label', null, 'From', input('since', {type: 'datetime-local', step: 1})),
        h('label', null, 'Until', input('until', {type: 'datetime-local', step: 1})),
        h('label', null, 'Order', h('select', {name: 'order'},
          h('option', {value: ''}, query.get('from_offset') ? 'from the offset on' : 'newest first'),
          h('option', {value: 'oldest', selected: query.get('order') === 'oldest'}, 'oldest first'))))));
  const live = h('button', {'aria-pressed': 'false', click: () => toggleLive()}, 'Live');
  const list = h('ol', {class: 'messages', 'aria-label': 'Messages'});
  const status = h('p', {class: 'status', role: 'status'});
  const more = h('button', {hidden: true, click: () => search()}, 'More');
  const stop = h('button', {hidden: true, click: () => running.abort()}, 'Stop');
  const shown = [];
  content.append(form,
    div('toolbar', live,
      h('button', {click: () => produce(topic, null, () => live.getAttribute('aria-pressed') === 'true' || restart())}, 'Write a message'),
      h('button', {class: 'wide', click: () => download(`${topic}.csv`, 'text/csv;charset=utf-8', toCsv(shown))}, 'Save as CSV'),
      h('button', {class: 'wide', click: () => download(`${topic}.jsonl`, 'application/x-ndjson', toLines(shown))}, 'Save as JSON')),
    status, headings(), list, div('toolbar', more, stop));

  form.addEventListener('submit', event => {
    event.preventDefault();
    const wanted = new URLSearchParams([...new FormData(form)].filter(([, value]) => value));
    const address = link(topic) + (wanted.size ? '?' + wanted : '');
    if (location.hash === address) restart();
    else location.hash = address;
  });

  const filter = () => {
    const [header, ...value] = (query.get('header') || '').split('=');
    return {
      text: query.get('text'), key: query.get('key'), header, header_value: value.join('='),
      since: milliseconds(query.get('since')), until: milliseconds(query.get('until')), partition: query.get('partition'),
      field: query.get('field'), from_offset: query.get('from_offset'),
      key_as: query.get('key_as') || 'lossless', value_as: query.get('value_as') || 'lossless',
    };
  };

  const hasFilter = FILTERS.some(name => query.get(name));
  let running = new AbortController();
  let next = '';
  let scanned = 0;
  let missing = [];
  signal.addEventListener('abort', () => running.abort());

  const restart = () => {
    running.abort();
    next = '';
    scanned = 0;
    missing = [];
    shown.length = 0;
    list.replaceChildren();
    return search();
  };

  /// Adds a page of messages. The server answers after a second at most, so a long search has many requests.
  const search = async () => {
    const own = running = new AbortController();
    const wanted = shown.length + PAGE;
    let isComplete = false;
    more.hidden = true;
    stop.hidden = false;
    try {
      while (!isComplete && shown.length < wanted) {
        const found = await get(path`topics/${topic}/search`,
          {...filter(), order: query.get('order'), offset: next, max: wanted - shown.length}, own.signal);
        next = offsets(found);
        scanned += found.scanned;
        missing = stillMissing(missing, found);
        isComplete = found.complete;
        const messages = decoded(found);
        shown.push(...messages);
        list.append(...messages.map(message => row(topic, message)));
        replace(status, isComplete && !shown.length
          ? scanned === 0 ? (query.get('from_offset') ? 'No messages from this offset on.' : 'No messages here yet.')
            : `None of ${plural(scanned, 'message')} matches.`
          : hasFilter ? `${count(shown.length)} found in ${plural(scanned, 'message')}` : plural(shown.length, 'message'),
          missingText(missing));
      }
    } catch (error) {
      if (error.name !== 'AbortError') replace(status, h('span', {class: 'error'}, problemText(error)));
    }
    if (running !== own) return;
    stop.hidden = true;
    more.hidden = isComplete;
  };

  const toggleLive = () => {
    const isLive = live.getAttribute('aria-pressed') !== 'true';
    live.setAttribute('aria-pressed', String(isLive));
    running.abort();
    more.hidden = stop.hidden = true;
    if (isLive) follow();
    else replace(status, 'Stopped. The messages stay here until you search again.');
  };

  /// Shows new messages as they come, the newest first.
  const follow = async () => {
    const own = running = new AbortController();
    let position = '';
    let received = 0;
    let skipped = false;
    missing = [];
    if (query.get('order') === 'oldest' || query.get('from_offset')) {
      shown.length = 0;
      list.replaceChildren();
    }
    while (!own.signal.aborted) {
      replace(status, `Waiting for new messages. ${count(received)} came since you turned this on.`
        + (skipped ? ' They come faster than this page shows them, so some are left out.' : ''), missingText(missing));
      try {
        const found = await get(path`topics/${topic}/search`,
          {...filter(), until: '', since: '', offset: position, max: 200, timeout: 20000}, own.signal);
        skipped ||= found.scanned >= 200;
        position = found.scanned >= 200 ? '' : offsets(found);
        missing = stillMissing(missing, found);
        received += found.messages.length;
        const messages = decoded(found).reverse();
        shown.unshift(...messages);
        list.prepend(...messages.map(message => row(topic, message)));
        while (shown.length > MAX_LIVE) {
          shown.pop();
          list.lastChild.remove();
        }
        if (found.messages.length) await new Promise(resolve => setTimeout(resolve, 200));
      } catch (error) {
        if (error.name === 'AbortError') return;
        replace(status, h('span', {class: 'error'}, problemText(error)));
        if (error instanceof Problem && error.status >= 400 && error.status < 500) {
          live.setAttribute('aria-pressed', 'false');
          return;
        }
        await new Promise(resolve => setTimeout(resolve, 2000));
      }
    }
  };

  await search();
}

/// The messages of a response. What the node has decoded gets that text, too.
function decoded(found) {
  return found.messages.map(message => {
    const contents = found.decoded[`${message.partition}:${message.offset}`];
    return contents ? {...message, shownKey: contents.key, shownValue: contents.value} : message;
  });
}

function offsets(found) {
  return Object.entries(found.next_offsets).map(([partition, offset]) => `${partition}:${offset}`).join(',');
}

/// The partitions and large messages that a search has left out. It may have searched a partition since.
function stillMissing(before, found) {
  const large = (found.too_large ?? []).map(each => `${each.partition}:${each.offset} (too large)`);
  return [...new Set([...before.filter(partition => !(partition in found.next_offsets)), ...found.missing_partitions, ...large])];
}

function missingText(partitions) {
  return partitions.length > 0 && h('span', {class: 'error'}, ` Messages of these partitions are missing${
    partitions.some(Number.isInteger) ? ', because they have no leader, or the object store is slow' : ''}: ${partitions.join(', ')}`);
}

/// The time of an input field, which is in the time zone of the browser.
function milliseconds(local) {
  const ms = local ? new Date(local).getTime() : NaN;
  return Number.isNaN(ms) ? '' : ms;
}

function headings() {
  return div('message-headings', ['Time', 'Partition:offset', 'Key', 'Value'].map(name => h('span', null, name)));
}

/// A message in one line; a click shows all of it.
function row(topic, message) {
  const details = h('div', {class: 'details', hidden: true});
  const button = h('button', {class: 'message', 'aria-expanded': 'false', click: () => {
    const isOpen = button.getAttribute('aria-expanded') !== 'true';
    button.setAttribute('aria-expanded', String(isOpen));
    details.hidden = !isOpen;
    if (isOpen && !details.firstChild) details.append(...all(topic, message));
  }},
  h('time', {datetime: isoTime(message.timestamp)}, time(message.timestamp)),
  h('span', {class: 'place', title: 'partition and offset'}, `${message.partition}:${message.offset}`),
  h('span', {class: 'key'}, line(message.shownKey ?? message.key, message.shownKey ? '' : message.key_encoding)),
  h('span', {class: 'value'}, line(message.shownValue ?? message.value, message.shownValue ? '' : message.encoding)));
  return h('li', null, button, details);
}

function isoTime(ms) {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? null : date.toISOString();
}

/// Small binary numbers are valid UTF-8, but their zeros would show as boxes.
function withoutControls(text) {
  return text.replace(/[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]/g, control => '\\x' + control.charCodeAt(0).toString(16).padStart(2, '0'));
}

const LINE_LENGTH = 300;

/// A list would take long to find out whether longer values are JSON.
const MAX_COLOURED_IN_LINE = 10_000;

/// The begin of a text, in one line.
export function line(text, encoding) {
  if (text === null) return h('i', null, 'none');
  if (encoding === 'base64') return h('i', null, `binary, ${count(size(text))} bytes`);
  if (text === '') return h('i', null, 'empty');
  return text.length <= MAX_COLOURED_IN_LINE && isJson(text) ? coloured(withoutControls(text), LINE_LENGTH) : withoutControls(text.slice(0, LINE_LENGTH));
}

function size(base64) {
  return base64.length * 3 / 4 - (base64.endsWith('==') ? 2 : base64.endsWith('=') ? 1 : 0);
}

/// Longer values are shown in parts, because browsers need long for them.
const MAX_SHOWN = 100_000;

/// Everything about a message, as the content of an element.
export function all(topic, message) {
  const key = message.shownKey ?? message.key;
  const isBinary = message.encoding === 'base64' && !message.shownValue;
  const contents = message.shownValue ?? message.value;
  const text = contents === null ? null : isBinary ? hex(contents) : prettyJson(contents);
  const headers = Object.entries(message.headers || {}).flatMap(([name, value]) =>
    (Array.isArray(value) ? value : [value]).map(one => [name, message.headers_encoding === 'base64' ? decodeHeader(one) : one]));
  const value = h('pre', {tabindex: 0}, text === null ? h('i', null, 'none: it deletes the key in a compacted topic') : coloured(text, MAX_SHOWN));
  return [
    h('dl', null,
      term('Partition', message.partition), term('Offset', message.offset), term('Time', time(message.timestamp)),
      h('dt', null, 'Key'), h('dd', {class: 'text'}, key === null ? h('i', null, 'none') : withoutControls(key)),
      headers.map(([name, one]) => [h('dt', null, name), h('dd', {class: 'text'}, one ?? h('i', null, 'none'))])),
    value,
    text !== null && text.length > MAX_SHOWN && h('button', {click: event => {
      value.replaceChildren(coloured(text));
      event.target.remove();
    }}, `Show all ${count(text.length)} characters`),
    div('toolbar',
      text !== null && copyButton(contents, isBinary ? 'Copy as base64' : 'Copy the value'),
      h('button', {class: 'small', click: () => produce(topic, message)}, 'Write again')),
  ].filter(Boolean);
}

/// One binary header makes the node send all headers of the message as base64.
function decodeHeader(base64) {
  const text = base64 && toText(toBytes(base64));
  return base64 && (text === null || /\p{Cc}/u.test(text)) ? [base64, ' ', h('i', null, 'in base64')] : text;
}

function hex(base64) {
  const bytes = Uint8Array.from(atob(base64.slice(0, 40_000)), character => character.charCodeAt(0));
  const lines = [];
  for (let i = 0; i < bytes.length; i += 16) {
    const part = [...bytes.slice(i, i + 16)];
    lines.push(i.toString(16).padStart(6, '0') + '  '
      + part.map(byte => byte.toString(16).padStart(2, '0')).join(' ').padEnd(49)
      + part.map(byte => byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.').join(''));
  }
  return lines.join('\n');
}

/// Without it, Excel reads a file in the code page of the machine.
const BYTE_ORDER_MARK = '\ufeff';

function toCsv(messages) {
  return BYTE_ORDER_MARK + csv([['time', 'partition', 'offset', 'key', 'value', 'headers'], ...messages.map(message => [
    isoTime(message.timestamp), message.partition, message.offset, message.shownKey ?? message.key, message.shownValue ?? message.value, JSON.stringify(message.headers)])]);
}

/// One message in each line, as the REST API takes them. `decoded` is for people, and ignored there.
/// Each partition is in the order of its offsets, so that writing the file keeps the last value of each key.
function toLines(messages) {
  const ordered = [...messages].sort((a, b) => a.partition - b.partition || a.offset - b.offset);
  return ordered.map(({shownKey, shownValue, ...message}) =>
    JSON.stringify(shownKey || shownValue ? {...message, decoded: {key: shownKey, value: shownValue}} : message) + '\n').join('');
}
