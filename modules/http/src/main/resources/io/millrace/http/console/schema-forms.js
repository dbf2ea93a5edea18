// The dialogs that register a schema and change the compatibility of a subject.

import {h, replace} from './dom.js';
import {path, send} from './api.js';
import {prettyJson} from './format.js';
import {field, openDialog} from './dialog.js';
import {note} from './note.js';
import {problemText} from './problem.js';

const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

export function register(subject, schema, onRegistered) {
  const text = h('textarea', {name: 'schema', rows: 14, spellcheck: 'false', required: true});
  text.value = schema ? prettyJson(schema.schema) : '';
  const result = h('div', {role: 'status'});
  const body = values => ({schema: values.schema, schemaType: values.type, references: schema?.references});
  const dialog = openDialog({
    title: schema ? `New version of ${subject}` : 'Register a schema',
    action: 'Register',
    content: [
      schema ? null : field('Subject', h('input', {name: 'subject', required: true, placeholder: 'orders-value', autocomplete: 'off', autofocus: true})),
      field('Type', h('select', {name: 'type'}, ['AVRO', 'PROTOBUF', 'JSON'].map(type =>
        h('option', {value: type, selected: type === (schema?.schemaType || 'AVRO')}, type)))),
      field('Schema', text),
      schema && h('button', {click: async () => {
        try {
          const answer = await send('POST', path`/compatibility/subjects/${subject}/versions/latest`,
            {query: {verbose: true}, body: body(Object.fromEntries(new FormData(dialog.querySelector('form'))))});
          replace(result, answer.is_compatible ? 'It is compatible.' : h('div', {class: 'error'}, 'It is not compatible. ', (answer.messages || []).join(' ')));
        } catch (problem) {
          replace(result, h('div', {class: 'error'}, problemText(problem)));
        }
      }}, 'Check whether it is compatible'),
      result,
    ],
    submit: async values => {
      const name = schema ? subject : values.subject;
      const {id} = await send('POST', path`/subjects/${name}/versions`, {body: body(values)});
      note(`Registered with the id ${id}`);
      await onRegistered(name);
    },
  });
}

export function setLevel(subject, level, onChanged) {
  openDialog({
    title: `Compatibility of ${subject}`,
    action: 'Change',
    content: field('New versions have to be', h('select', {name: 'level'}, LEVELS.map(one => h('option', {value: one, selected: one === level}, one)))),
    submit: async values => {
      await send('PUT', path`/config/${subject}`, {body: {compatibility: values.level}});
      await onChanged();
    },
  });
}
