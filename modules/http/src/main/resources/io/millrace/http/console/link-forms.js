// The dialogs that create, change and reverse a link, and lift a fence.

import {h, replace, paragraph, button, badge} from './dom.js';
import {path, send} from './api.js';
import {field, openDialog, select, input, checkbox} from './dialog.js';
import {count, words} from './format.js';
import {note} from './note.js';
import {errorBox} from './problem.js';
import {differenceList, patterns} from './link-parts.js';
import {valuesOf} from './modal.js';

const MAX_ITEMS = 200;
const MIB = 1 << 20;
const NEW_LINK = {topics: [], exclude: [], groups: ['*'], exclude_groups: [], schemas: true, acls: false, bytes_per_second: 0};
const PATTERNS = 'Names or patterns, such as orders* payments';

const pem = name => h('textarea', {name, rows: 2, spellcheck: 'false', placeholder: '-----BEGIN'});

function showLink({name}, {differences}) {
  location.assign(path`#/links/${name}`);
  if (differences?.length) note(`Differences after the cutover: ${count(differences.length)}. Check lists them.`);
}

export function create() {
  openWithPreview({
    title: 'Create a link',
    action: 'Create',
    content: [field('Name', input('name', {required: true})), sourceFields(''), copyFields(NEW_LINK,
      field('Prefix', input('prefix'), 'Put before the name of each mirror'),
      field('Start', input('start', {type: 'datetime-local'}), 'Empty for all messages'))],
    request: values => ['links', {
      name: values.name, prefix: values.prefix, start_ms: values.start ? Date.parse(values.start) : null, ...source(values), ...copied(values),
    }],
    done: showLink,
  });
}

export function alter(link, done) {
  openDialog({
    title: `Change ${link.name}`,
    action: 'Save',
    content: [sourceFields(link.from, 'Empty keeps the login. A new login replaces all of these settings'), copyFields(link)],
    submit: async values => done(await send('PATCH', path`links/${link.name}`, {body: {...source(values), ...copied(values)}})),
  });
}

export function reverse() {
  openWithPreview({
    title: 'Reverse a link',
    action: 'Reverse',
    dangerous: true,
    content: [
      paragraph('Topics of this cluster become read-only mirrors of the cluster that has taken them over. Messages that only this cluster has are first saved in other topics.'),
      field('Name', input('name', {required: true})), sourceFields(''), topicsField()],
    request: values => [path`links/${values.name}/reverse`, {...source(values), topics: patterns(values.topics)}],
    done: showLink,
  });
}

export function unfence() {
  openWithPreview({
    title: 'Unfence topics',
    action: 'Unfence',
    dangerous: true,
    verb: 'unfenced',
    content: [paragraph('Topics that another cluster has promoted take writes again. The other cluster does not get these writes.'), topicsField('')],
    request: values => ['links/unfence', {topics: patterns(values.topics)}],
    done: (_, plan) => note(`Unfenced topics: ${count(plan.items.length)}`),
  });
}

export function topicsField(value = '*') {
  return field('Topics', input('topics', {required: true, value}), PATTERNS);
}

/// A dialog with a button for a dry run. `request` makes the path and the body of the form's values.
function openWithPreview({request, done, content, verb = 'copied', ...options}) {
  const preview = h('div', {class: 'preview', role: 'status'});
  const post = async (values, isDryRun) => {
    const [target, body] = request(values);
    return send('POST', target, {body: {...body, dry_run: isDryRun}});
  };
  const showPreview = ({target: {form}}) => {
    if (!form.reportValidity()) return;
    replace(preview, 'Checking…');
    post(valuesOf(form), true).then(
      plan => replace(preview, planText(plan.items, verb), differenceList(plan)),
      error => replace(preview, errorBox(error)))
      .then(() => preview.scrollIntoView({block: 'nearest'}));
  };
  openDialog({
    ...options,
    content: [content, paragraph(button('Preview', showPreview)), preview],
    submit: async values => done(values, await post(values, false)),
  });
}

function planText(items, verb) {
  if (!items.length) return `Nothing would be ${verb}.`;
  return [
    items.toSorted((one, other) => one.copied - other.copied).slice(0, MAX_ITEMS).map(item => h('p', null,
      badge(item.copied ? verb : `not ${verb}`, item.copied ? 'good' : 'warn'),
      words(item.kind), ' ', item.local_name ?? item.name, item.note && `: ${item.note}`)),
    items.length > MAX_ITEMS && paragraph(`and ${count(items.length - MAX_ITEMS)} more`),
  ];
}

function sourceFields(from, hint) {
  return [
    field('Source', input('from', {required: true, value: from}), 'HOST:PORT of its brokers, with commas'),
    h('details', null, h('summary', null, 'TLS and login'),
      field('Protocol', select('security.protocol', ['', 'PLAINTEXT', 'SSL', 'SASL_SSL', 'SASL_PLAINTEXT']), hint),
      field('Mechanism', select('mechanism', ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'])),
      field('User', input('sasl.username')),
      field('Password', input('sasl.password', {type: 'password', autocomplete: 'new-password'})),
      field('Trusted certificates', pem('ssl.truststore.certificates')),
      field('Client certificate', pem('ssl.keystore.certificate.chain')),
      field('Its key, in PKCS #8', pem('ssl.keystore.key'))),
  ];
}

/// The fields with a dot in their names are settings of a Kafka client.
function source(values) {
  const settings = Object.entries(values).filter(([name, value]) => name.includes('.') && value);
  if (!settings.length) return {from: values.from};
  if (!values['security.protocol']) throw new Error('Choose the protocol of the login');
  if (values['sasl.username']) settings.push(['sasl.mechanism', values.mechanism]);
  return {from: values.from, source_config: Object.fromEntries(settings)};
}

function copyFields(link, ...more) {
  const list = name => input(name, {value: link[name].join(' ')});
  return [
    field('Topics', list('topics'), PATTERNS),
    h('details', null, h('summary', null, 'More options'),
      field('Topics to leave out', list('exclude')), field('Groups', list('groups')), field('Groups to leave out', list('exclude_groups')),
      field('Limit in MiB/s', input('rate', {type: 'number', min: 0, step: 'any', value: link.bytes_per_second / MIB || null})),
      more, paragraph(checkbox('schemas', 'Copy the schemas', link.schemas)), paragraph(checkbox('acls', 'Copy the ACLs', link.acls))),
  ];
}

function copied(values) {
  return {
    ...Object.fromEntries(['topics', 'exclude', 'groups', 'exclude_groups'].map(name => [name, patterns(values[name])])),
    schemas: 'schemas' in values,
    acls: 'acls' in values,
    bytes_per_second: Math.ceil(values.rate * MIB),
  };
}
