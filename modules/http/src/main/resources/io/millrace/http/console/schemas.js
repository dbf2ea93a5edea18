// The subjects of the schema registry, with their type and what uses them.

import {div, every, button, heading, anchor, badge} from './dom.js';
import {get} from './api.js';
import {Table, searchField, matches} from './table.js';
import {plural} from './format.js';
import {link, listTopics} from './topics.js';
import {register} from './schema-forms.js';

const TYPES = {AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema'};

/// How many schemas one request asks for.
const PAGE = 512;

export async function show(container, {signal, fail}) {
  const search = searchField('Filter by name');
  let schemas = [];
  let topics = new Set();
  let referrers = new Map();
  const users = ({subject}) => {
    const topic = topicOf(subject, topics);
    return [topic && ['topic ', anchor(link(topic), topic)],
      referrers.has(subject) && [topic && ', ', plural(referrers.get(subject), 'schema')]];
  };
  const table = new Table({
    label: 'Subjects',
    key: schema => schema.subject,
    empty: 'No schemas. Clients register them, usually as TOPIC-value and TOPIC-key.',
    columns: [
      {name: 'Subject', field: 'subject', cell: schema => anchor(subjectLink(schema.subject), schema.subject)},
      {name: 'Type', sort: typeOf, cell: schema => badge(typeOf(schema))},
      {name: 'Version', number: true, field: 'version'},
      {name: 'Id', number: true, wide: true, field: 'id'},
      {name: 'Used by', cell: users},
    ],
  });
  const update = () => table.update(schemas.filter(schema => matches(schema.subject, search)));
  search.addEventListener('input', update);
  container.append(heading('Schemas',
    button('Register a schema', () => register('', null, subject => { location.hash = subjectLink(subject); }), 'primary')),
  div('filters', search), table.element);
  await every(30, signal, async () => {
    [schemas, topics] = await Promise.all([latestVersions(signal), topicNames(signal)]);
    referrers = new Map();
    for (const {subject} of schemas.flatMap(referencesOf)) referrers.set(subject, (referrers.get(subject) ?? 0) + 1);
    update();
  }, fail);
}

/// Of all subjects in all contexts, without their texts.
async function latestVersions(signal) {
  const all = [];
  for (let limit = PAGE; ;) {
    try {
      const page = await get('/schemas', {subjectPrefix: ':*:', latestOnly: true, offset: all.length, limit}, signal);
      all.push(...page.map(({schema, ...version}) => version));
      if (page.length < limit) return all;
    } catch (error) {
      if (error.status !== 400 || limit === 1) throw error;
      limit /= 2; // they are too large for one response
    }
  }
}

export function subjectLink(subject, query) {
  return '#/schemas/' + encodeURIComponent(subject) + (query ? '?' + new URLSearchParams(query) : '');
}

export function typeOf({schemaType = 'AVRO'}) {
  return TYPES[schemaType] ?? schemaType;
}

export async function topicNames(signal) {
  return new Set((await listTopics(signal)).map(topic => topic.name));
}

/// The topic of a subject, which clients name TOPIC-key, TOPIC-value or TOPIC-full.RecordName; null if it has none.
export function topicOf(subject, topics) {
  const topic = /^(.+)-(key|value|[A-Z]\w*|\w+\.[\w.]+)$/.exec(subject.slice(contextOf(subject).length))?.[1];
  return topics.has(topic) ? topic : null;
}

/// The versions that a schema refers to. A reference without a context is in that of the schema.
export function referencesOf(schema) {
  return (schema.references ?? []).map(({subject, version}) =>
    ({subject: contextOf(subject) ? subject.replace(/^:\.:/, '') : contextOf(schema.subject) + subject, version}));
}

/// Such as `:.test:`; empty for the default context.
function contextOf(subject) {
  return /^:\.[^:]*:/.exec(subject)?.[0] ?? '';
}
