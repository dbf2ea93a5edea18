// One subject: its versions, the difference between them, and what uses them.

import {h, div, every, replace, button, term, anchor, summaryLine} from './dom.js';
import {get, getIfAllowed, path} from './api.js';
import {coloured} from './json.js';
import {prettyJson} from './format.js';
import {copyButton} from './command.js';
import {difference} from './diff.js';
import {groupName} from './groups.js';
import {link} from './topics.js';
import {register, setLevel, removeSchema} from './schema-forms.js';
import {referencesOf, subjectLink, topicNames, topicOf, typeOf} from './schemas.js';

/// Each takes a request. Further ones are only counted.
const MAX_REFERRERS = 50;

export async function show(container, {parts, query, signal, fail}) {
  const subject = parts[1];
  const content = div('content');
  const users = div('users');
  container.append(h('p', {class: 'path'}, anchor('#/schemas', 'Schemas')), h('h1', null, subject), content, users);
  const load = version => get(path`/subjects/${subject}/versions/${version}`, {}, signal);
  const refresh = async () => {
    const versions = await get(path`/subjects/${subject}/versions`, {}, signal);
    const chosen = name => versions.find(one => one === Number(query.get(name)));
    const version = chosen('version') ?? versions.at(-1);
    const [schema, other, config] = await Promise.all([
      load(version), chosen('compare') && load(chosen('compare')), get(path`/config/${subject}`, {defaultToGlobal: true}, signal)]);
    replace(content,
      div('tabs', versions.toReversed().map(one =>
        h('a', {href: subjectLink(subject, {version: one}), 'aria-current': one === version && 'page'}, `Version ${one}`))),
      h('dl', null, entry('Type', [typeOf(schema)]), entry('Id', [schema.id]), entry('Compatibility', [config.compatibilityLevel]),
        entry('Refers to', referencesOf(schema).map(versionLink))),
      div('toolbar', versions.length > 1 && comparisons(subject, version, versions, other?.version),
        button('New version', () => register(subject, schema, refresh)),
        button('Change the compatibility', () => setLevel(subject, config.compatibilityLevel, refresh)),
        button('Delete the schema', () => removeSchema(schema, users.cloneNode(true)), 'dangerous'),
        copyButton(schema.schema)),
      other ? changes([other, schema].sort((a, b) => a.version - b.version)) : h('pre', {tabindex: 0}, coloured(prettyJson(schema.schema))));
    replace(users, h('h2', null, 'Used by'), await usersOf(schema, signal));
  };
  await every(30, signal, refresh, fail);
}

function entry(title, values) {
  return values.length > 0 && term(title, values.map(value => h('div', null, value)));
}

function versionLink({subject, version}) {
  return [anchor(subjectLink(subject, {version}), subject), version > 0 && `, version ${version}`];
}

function comparisons(subject, version, versions, compared) {
  const change = event => { location.hash = subjectLink(subject, {version, compare: event.target.value}); };
  return h('select', {name: 'compare', 'aria-label': 'Compare with', change}, h('option', {value: ''}, compared ? 'Do not compare' : 'Compare with …'),
    versions.filter(one => one !== version).reverse().map(one => h('option', {value: one, selected: one === compared}, `Compare with version ${one}`)));
}

function changes([older, newer]) {
  return [summaryLine(`From version ${older.version} to version ${newer.version}:`), difference(fullText(older), fullText(newer))];
}

/// Versions can differ in more than their schema.
function fullText(schema) {
  const extras = ['references', 'metadata', 'ruleSet'].filter(name => schema[name]);
  return [prettyJson(schema.schema).trimEnd(), ...extras.map(name => `${name}: ${JSON.stringify(schema[name], null, 2)}`)].join('\n\n');
}

/// The topic of a version with its groups, the schemas that refer to it, and other subjects that have it.
async function usersOf({subject, version, id}, signal) {
  const context = subject.match(/^:\.[^:]*:/)?.[0] ?? ':.:';
  const versionsOf = async one => await getIfAllowed(path`/schemas/ids/${one}/versions`, {subject: context}, signal) ?? [];
  const [topics, ids, same] = await Promise.all([
    topicNames(signal), get(path`/subjects/${subject}/versions/${version}/referencedby`, {}, signal), versionsOf(id)]);
  const topic = topicOf(subject, topics);
  const groups = topic ? (await get(path`topics/${topic}/consumers`, {}, signal)).groups : [];
  const visible = (await Promise.all(ids.slice(0, MAX_REFERRERS).map(versionsOf))).filter(versions => versions.length);
  const entries = [
    entry('Topic', topic ? [anchor(link(topic), topic)] : []),
    entry('Its consumers', groups.filter(group => !group.internal).map(groupName)),
    entry('Schemas', [...visible.flat().map(versionLink), ids.length > visible.length && `${ids.length - visible.length} not shown`].filter(Boolean)),
    entry('Same schema', same.filter(one => one.subject !== subject).map(versionLink)),
  ];
  return entries.some(Boolean) ? h('dl', null, entries) : summaryLine('No topic has the name of this subject, and no schema refers to this version.');
}
