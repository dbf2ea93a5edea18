// The dialog that writes a message.

import {h, div, button} from './dom.js';
import {get, path, send} from './api.js';
import {field, openDialog, select, input, numberInput, checkbox} from './dialog.js';
import {note} from './note.js';
import {prettyJson} from './format.js';

/// The form opens without schemas if the registry takes longer.
const SUBJECTS_TIMEOUT_MS = 5000;

/// @param message is written again, as far as it is not changed; null for a new one
export async function produce(topic, message, onWritten = () => {}) {
  const isBinary = message !== null
    && ([message.encoding, message.key_encoding, message.headers_encoding].includes('base64') || Boolean(message.shownKey ?? message.shownValue));
  const page = location.hash;
  const schemas = !isBinary && await schemaFields(topic, message === null);
  if (location.hash !== page || document.querySelector('dialog[open]')) return; // the user has not waited
  const headers = Object.entries(message?.headers || {}).flatMap(([name, value]) =>
    (Array.isArray(value) ? value : [value]).map(one => `${name}: ${one ?? ''}`)).join('\n');
  const value = h('textarea', {name: 'value', rows: 6, spellcheck: 'false', autofocus: true});
  value.value = message ? message.value ?? '' : '';
  openDialog({
    title: `Write a message to ${topic}`,
    action: 'Write',
    content: isBinary ? h('p', null, 'This message is binary, so it is written as it is.') : [
      field('Key', input('key', {value: message?.key ?? ''}), 'Messages with the same key are in the same partition. Empty for none.'),
      field('Value', value),
      div('toolbar',
        button('Indent JSON', () => { value.value = prettyJson(value.value); }, 'small'),
        checkbox('none', 'No value: deletes the key in a compacted topic', message?.value === null)),
      schemas,
      div('pair',
        field('Headers', h('textarea', {name: 'headers', rows: 2, spellcheck: 'false', placeholder: 'name: value'}, headers), 'One in a line'),
        field('Partition', numberInput('partition', {min: 0, placeholder: message ? 'as before, or by a new key' : 'by the key'}))),
    ],
    submit: async values => {
      const body = isBinary
        ? {key: message.key, key_encoding: message.key_encoding, value: message.value, encoding: message.encoding,
          headers: message.headers, headers_encoding: message.headers_encoding}
        : {key: values.key === '' ? null : values.key, value: values.none ? null : values.value, headers: parseHeaders(values.headers)};
      if (values.partition) body.partition = Number(values.partition);
      const query = {schema: body.value === null ? '' : values.schema, key_schema: body.key === null ? '' : values.key_schema};
      if (message && !values.partition && (isBinary || values.key === (message.key ?? ''))) {
        body.partition = message.partition;
        query.original_offset = String(message.offset);
      }
      const written = await send('POST', path`topics/${topic}/messages`, {query, body: toJson(body, {key: query.key_schema, value: query.schema})});
      note(`Written to partition ${written.partition}, offset ${written.offset}`);
      onWritten();
    },
  });
}

/// The choice of subjects; nothing if there are none. For a new message, those of the topic are chosen.
async function schemaFields(topic, isNew) {
  let subjects;
  try {
    subjects = await get('/subjects', {}, AbortSignal.timeout(SUBJECTS_TIMEOUT_MS));
  } catch (error) {
    return h('small', null, `No schema can be chosen: ${error.message}`);
  }
  const choice = (name, own) => {
    // of the default context, or else of another
    const chosen = subjects.includes(own) ? own : subjects.find(subject => subject.replace(/^:\.[^:]*:/, '') === own);
    return select(name, [['', 'none'], ...subjects], isNew && chosen);
  };
  return subjects.length > 0 && div('pair',
    field('Schema of the key', choice('key_schema', `${topic}-key`)),
    field('Schema of the value', choice('schema', `${topic}-value`)),
    h('small', null, 'With a schema, type JSON. It is encoded with the latest version.'));
}

/// A field that has a subject is JSON already. It is sent as it was typed, so that numbers keep their digits.
function toJson(message, subjects) {
  const fields = Object.entries(message).filter(([, value]) => value !== undefined).map(([name, value]) =>
    `"${name}":${subjects[name] ? requireJson(name, value) : JSON.stringify(value)}`);
  return `{${fields.join(',')}}`;
}

function requireJson(name, text) {
  try {
    JSON.parse(text);
    return text;
  } catch (error) {
    throw new Error(`With a schema, the ${name} has to be JSON, and a text needs quotes. ${error.message}`);
  }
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
