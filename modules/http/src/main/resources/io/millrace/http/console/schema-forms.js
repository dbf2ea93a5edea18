// The dialogs that register and delete a schema, and change the compatibility of a subject.

import {h, div, replace, paragraph} from './dom.js';
import {path, send} from './api.js';
import {prettyJson} from './format.js';
import {field, openDialog, select, input, deletion} from './dialog.js';
import {note} from './note.js';
import {errorBox} from './problem.js';
import {valuesOf} from './modal.js';

const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

export function register(subject, schema, onRegistered) {
  const text = h('textarea', {name: 'schema', rows: 14, spellcheck: 'false', required: true});
  text.value = schema ? prettyJson(schema.schema) : '';
  const result = h('div', {role: 'status'});
  const body = values => ({schema: values.schema, schemaType: values.type, references: schema?.references});
  openDialog({
    title: schema ? `New version of ${subject}` : 'Register a schema',
    action: 'Register',
    content: [
      schema ? null : field('Subject', input('subject', {required: true, placeholder: 'orders-value', autofocus: true})),
      field('Type', select('type', ['AVRO', 'PROTOBUF', 'JSON'], schema?.schemaType)),
      field('Schema', text),
      schema && h('button', {click: async () => {
        try {
          const answer = await send('POST', path`/compatibility/subjects/${subject}/versions/latest`,
            {query: {verbose: true}, body: body(valuesOf(text.form))});
          replace(result, answer.is_compatible ? 'It is compatible.' : div('error', 'It is not compatible. ', (answer.messages || []).join(' ')));
        } catch (problem) {
          replace(result, errorBox(problem));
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

export function setLevel(subject, level, next) {
  openDialog({
    title: `Compatibility of ${subject}`,
    action: 'Change',
    content: field('New versions have to be', select('level', LEVELS, level)),
    submit: values => send('PUT', path`/config/${subject}`, {body: {compatibility: values.level}}),
    next,
  });
}

/// The registry has no dry run, so the dialog shows the `users` of the version.
export function removeSchema({subject, version}, users) {
  openDialog({
    ...deletion(`a schema of ${subject}`),
    content: [
      field('Delete', select('version', [[version, `version ${version}`], ['', 'all versions']])),
      paragraph('Messages can still be read with a deleted schema. Producers that look it up fail, or register it again.'), users,
    ],
    submit: values => send('DELETE', path`/subjects/${subject}` + (values.version && `/versions/${version}`)),
    next: '#/schemas',
  });
}
