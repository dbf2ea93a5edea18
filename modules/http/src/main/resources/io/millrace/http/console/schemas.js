// The schemas of the registry, with their versions.

import {h, every, replace} from './dom.js';
import {get, path, send} from './api.js';
import {Table} from './table.js';
import {prettyJson} from './format.js';
import {field, openDialog} from './dialog.js';
import {note} from './note.js';
import {problemText} from './problem.js';
import {copyButton} from './command.js';

const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

export async function show(container, context) {
  if (context.parts[1]) await showSubject(container, context);
  else await showSubjects(container, context);
}

function subjectLink(subject) {
  return '#/schemas/' + encodeURIComponent(subject);
}

async function showSubjects(container, {signal, fail}) {
  const search = h('input', {type: 'search', placeholder: 'Filter by name', 'aria-label': 'Filter by name'});
  let subjects = [];
  const table = new Table({
    label: 'Subjects',
    key: subject => subject,
    empty: 'No schemas. Clients register them, usually as TOPIC-value and TOPIC-key.',
    columns: [{name: 'Subject', sort: subject => subject, cell: subject => h('a', {href: subjectLink(subject)}, subject)}],
  });
  const update = () => table.update(subjects.filter(subject => subject.toLowerCase().includes(search.value.trim().toLowerCase())));
  search.addEventListener('input', update);
  container.append(h('div', {class: 'title'}, h('h1', null, 'Schemas'),
    h('button', {type: 'button', class: 'primary', click: () => register('', null, subject => { location.hash = subjectLink(subject); })}, 'Register a schema')),
  h('div', {class: 'filters'}, search), table.element);
  await every(10, signal, async () => {
    subjects = await get('/subjects', {}, signal);
    update();
  }, fail);
}

async function showSubject(container, {parts, query, signal, fail}) {
  const subject = parts[1];
  const content = h('div', {class: 'content'});
  container.append(h('p', {class: 'path'}, h('a', {href: '#/schemas'}, 'Schemas')), h('h1', null, subject), content);
  const refresh = async () => {
    const versions = await get(path`/subjects/${subject}/versions`, {}, signal);
    const version = versions.includes(Number(query.get('version'))) ? Number(query.get('version')) : versions.at(-1);
    const [schema, config] = await Promise.all([
      get(path`/subjects/${subject}/versions/${version}`, {}, signal),
      get(path`/config/${subject}`, {defaultToGlobal: true}, signal)]);
    replace(content,
      h('div', {class: 'tabs'}, versions.map(one =>
        h('a', {href: `${subjectLink(subject)}?version=${one}`, 'aria-current': one === version && 'page'}, `Version ${one}`))),
      h('dl', null, h('dt', null, 'Id'), h('dd', null, schema.id), h('dt', null, 'Type'), h('dd', null, schema.schemaType || 'AVRO'),
        h('dt', null, 'Compatibility'), h('dd', null, config.compatibilityLevel)),
      h('pre', {tabindex: 0}, prettyJson(schema.schema)),
      h('div', {class: 'toolbar'}, copyButton(schema.schema),
        h('button', {type: 'button', click: () => register(subject, schema, refresh)}, 'New version'),
        h('button', {type: 'button', click: () => setLevel(subject, config.compatibilityLevel, refresh)}, 'Change the compatibility')));
  };
  await every(30, signal, refresh, fail);
}

function register(subject, schema, onRegistered) {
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
      schema && h('button', {type: 'button', click: async () => {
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

function setLevel(subject, level, onChanged) {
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
