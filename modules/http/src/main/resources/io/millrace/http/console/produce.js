// The dialog that writes a message.

import {h, div, button} from './dom.js';
import {get, path, send} from './api.js';
import {field, openDialog, select, input, numberInput, checkbox} from './dialog.js';
import {note} from './note.js';
import {prettyJson} from './format.js';
import {parseHeaders, readOriginal} from './original.js';

/// The form opens without schemas if the registry takes longer.
const SUBJECTS_TIMEOUT_MS = 5000;

/// @param message is written again, as far as it is not changed; null for a new one
export async function produce(topic, message, onWritten = () => {}) {
  const page = location.hash;
  const opener = document.querySelector('dialog[open]');
  let original = null;
  try {
    if (message) original = await readOriginal(message);
  } catch (problem) {
    note(problem.message);
    return;
  }
  const schemas = await schemaFields(topic, original);
  if (location.hash !== page || document.querySelector('dialog[open]') !== opener) return; // the user has not waited
  opener?.close();
  const key = input('key', {value: original?.key.text, placeholder: original?.key.hint});
  const value = h('textarea', {name: 'value', rows: 6, spellcheck: 'false', autofocus: true, placeholder: original?.value.hint});
  value.value = original?.value.text ?? '';
  const none = checkbox('none', 'No value: deletes the key in a compacted topic', original?.value.base64 === null);
  value.addEventListener('input', () => { none.control.checked = false; });
  const headers = h('textarea', {name: 'headers', rows: 2, spellcheck: 'false', placeholder: 'name: value'});
  headers.value = original?.headers.map(header => header.line).join('\n') ?? '';
  const subjectIn = name => schemas && schemas.querySelector(`[name=${name}]`)?.value || '';
  const shown = {key: key.value, value: value.value};
  const subjects = {key: subjectIn('key_schema'), value: subjectIn('schema')};
  openDialog({
    title: `Write a message to ${topic}`,
    action: 'Write',
    content: [
      original && h('small', null, 'What you do not change keeps its bytes.'),
      field('Key', key, 'Messages with the same key are in the same partition. Empty for none.'),
      field('Value', value),
      div('toolbar', button('Indent JSON', () => { value.value = prettyJson(value.value); }, 'small'), none),
      schemas,
      div('pair',
        field('Headers', headers, 'One in a line'),
        field('Partition', numberInput('partition', {min: 0, placeholder: message ? 'as before, or by a new key' : 'by the key'}))),
    ],
    submit: async values => {
      const isKept = (name, text, subject = '') => original !== null && text === shown[name] && subject === subjects[name];
      const keepsKey = isKept('key', key.value, values.key_schema);
      const keepsValue = !values.none && isKept('value', value.value, values.schema) && original.value.base64 !== null;
      const keyPart = keepsKey ? kept('key', original) : typed('key', key.value || null, values.key_schema, original);
      const valuePart = keepsValue ? kept('value', original) : typed('value', values.none ? null : value.value, values.schema, original);
      const query = {key_schema: keyPart.subject, schema: valuePart.subject};
      let partition = values.partition ? Number(values.partition) : null;
      if (partition === null && keepsKey && message.topic === topic) {
        partition = message.partition;
        query.original_offset = String(message.offset);
      }
      const rest = JSON.stringify({partition, headers: parseHeaders(headers.value, original?.headers ?? [])});
      const written = await send('POST', path`topics/${topic}/messages`, {query, body: `{${keyPart.json},${valuePart.json},${rest.slice(1)}`});
      note(`Written to partition ${written.partition}, offset ${written.offset}`);
      onWritten();
    },
  });
}

/// The field of a request for a key or a value: {json, subject}.
const kept = (name, original) => ({json: `"${name}Base64":${JSON.stringify(original[name].base64)}`});

/// Likewise. A field that has a subject is JSON already. It is sent as it was typed, so that numbers keep their digits.
function typed(name, text, subject, original) {
  if (text === null) return {json: `"${name}":null`};
  if (subject) return {json: `"${name}":${requireJson(name, text)}`, subject};
  if (original?.[name].hasSchema) throw new Error(`The ${name} has a schema. Choose its subject, so that your change is encoded too.`);
  return {json: `"${name}":${JSON.stringify(text.replaceAll('\n', original?.[name].lineEnd ?? '\n'))}`};
}

/// The choice of subjects; nothing if there are none. Those of the topic are chosen, unless the original has no schema.
async function schemaFields(topic, original) {
  let subjects;
  try {
    subjects = await get('/subjects', {}, AbortSignal.timeout(SUBJECTS_TIMEOUT_MS));
  } catch (error) {
    return h('small', null, `No schema can be chosen: ${error.message}`);
  }
  const choice = (name, part) => {
    // of the default context, or else of another
    const own = `${topic}-${part}`;
    const chosen = subjects.includes(own) ? own : subjects.find(subject => subject.replace(/^:\.[^:]*:/, '') === own);
    return select(name, [['', 'none'], ...subjects], (original === null || original[part].hasSchema) && chosen);
  };
  return subjects.length > 0 && div('pair',
    field('Schema of the key', choice('key_schema', 'key')),
    field('Schema of the value', choice('schema', 'value')),
    h('small', null, 'With a schema, type JSON. It is encoded with the latest version.'));
}

function requireJson(name, text) {
  try {
    JSON.parse(text);
    return text;
  } catch (error) {
    throw new Error(`With a schema, the ${name} has to be JSON, and a text needs quotes. ${error.message}`, {cause: error});
  }
}
