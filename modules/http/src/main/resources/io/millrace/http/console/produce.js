// The dialog that writes a message.

import {h} from './dom.js';
import {path, send} from './api.js';
import {field, openDialog} from './dialog.js';
import {note} from './note.js';
import {prettyJson} from './format.js';

/// @param message is written again, as far as it is not changed; null for a new one
export function produce(topic, message, onWritten = () => {}) {
  const isBinary = message?.encoding === 'base64' || message?.key_encoding === 'base64' || message?.headers_encoding === 'base64';
  const headers = Object.entries(message?.headers || {}).flatMap(([name, value]) =>
    (Array.isArray(value) ? value : [value]).map(one => `${name}: ${one ?? ''}`)).join('\n');
  const value = h('textarea', {name: 'value', rows: 8, spellcheck: 'false', autofocus: true});
  value.value = message ? message.value ?? '' : '';
  openDialog({
    title: `Write a message to ${topic}`,
    action: 'Write',
    content: isBinary ? h('p', null, 'This message is binary, so it is written as it is.') : [
      field('Key', h('input', {name: 'key', value: message?.key ?? '', autocomplete: 'off'}), 'Messages with the same key are in the same partition. Empty for none.'),
      field('Value', value),
      h('div', {class: 'toolbar'},
        h('button', {type: 'button', class: 'small', click: () => { value.value = prettyJson(value.value); }}, 'Indent JSON'),
        h('label', null, h('input', {type: 'checkbox', name: 'none', checked: message !== null && message.value === null}), ' No value: deletes the key in a compacted topic')),
      field('Headers', h('textarea', {name: 'headers', rows: 2, spellcheck: 'false', placeholder: 'name: value'}, headers), 'One in a line'),
      field('Partition', h('input', {name: 'partition', type: 'number', min: 0, placeholder: 'chosen by the key'})),
    ],
    submit: async values => {
      const body = isBinary
        ? {key: message.key, key_encoding: message.key_encoding, value: message.value, encoding: message.encoding,
          headers: message.headers, headers_encoding: message.headers_encoding}
        : {key: values.key === '' ? null : values.key, value: values.none ? null : values.value, headers: parseHeaders(values.headers)};
      if (values.partition) body.partition = Number(values.partition);
      const written = await send('POST', path`topics/${topic}/messages`, {body});
      note(`Written to partition ${written.partition}, offset ${written.offset}`);
      onWritten();
    },
  });
}

function parseHeaders(text) {
  const headers = Object.create(null);
  for (const line of text.split('\n').filter(one => one.trim())) {
    const colon = line.indexOf(':');
    if (colon < 1) throw new Error(`A header has a name and a value: ${line}`);
    const name = line.slice(0, colon).trim();
    const value = line.slice(colon + 1).trim();
    headers[name] = name in headers ? [headers[name], value].flat() : value;
  }
  return headers;
}
