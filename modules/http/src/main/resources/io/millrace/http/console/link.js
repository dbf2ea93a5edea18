// One link: its mirrors, what holds them up, and the cutover.

import {h, div, every, replace, paragraph, button, tile, anchor, summaryLine} from './dom.js';
import {get, path, send} from './api.js';
import {Table} from './table.js';
import {command} from './command.js';
import {field, openDialog, select, numberInput, deletion} from './dialog.js';
import {count, plural, time} from './format.js';
import {errorBox, taskButton} from './problem.js';
import {withConsent} from './plan.js';
import {STATE_COLUMNS, linkBadge, differenceList, isDetached, lagInMessages, lagInTime, patterns} from './link-parts.js';
import {alter, topicsField} from './link-forms.js';

const MAX_LINES = 20;
const MAX_NAMES = 5;

export async function show(container, {parts: [, name], signal, fail}) {
  const summary = h('div');
  const toolbar = div('toolbar');
  const result = h('div', {role: 'status'});
  const table = new Table({
    label: 'Mirrors',
    key: mirror => mirror.topic,
    empty: 'No mirrors.',
    columns: [
      {name: 'Topic', field: 'topic', cell: mirror =>
        h('span', null, topicLink(mirror.topic), mirror.saved_topic && h('small', null, 'removed messages are in ', topicLink(mirror.saved_topic)))},
      {name: 'Partitions', number: true, wide: true, sort: mirror => mirror.partitions.length, format: count},
      ...STATE_COLUMNS,
    ],
  });
  const page = {
    link: null,
    signal,
    result,
    update: link => {
      page.link = link;
      replace(summary, facts(link), troubles(link), losses(link));
      replace(toolbar, actions(page));
      table.update(link.mirrors);
    },
    post: async (action, body = {}, query = {}) => page.update(await send('POST', path`links/${name}/${action}`, {body, query})),
  };
  container.append(h('p', {class: 'path'}, anchor('#/links', 'Links')), h('h1', null, name), summary, toolbar, result, table.element);
  await every(2, signal, async () => page.update(await get(path`links/${name}`, {}, signal)), fail);
}

const topicLink = topic => anchor(path`#/topics/${topic}`, topic);
const partitionsOf = mirrors => mirrors.flatMap(({topic, partitions}) => partitions.map(each => ({...each, topic, name: `${topic} [${each.partition}]`})));
const rest = (items, limit) => items.length > limit && ` and ${count(items.length - limit)} more`;
const lines = texts => [texts.slice(0, MAX_LINES).map(text => paragraph(text)), rest(texts, MAX_LINES)];

const uncopied = ({uncopied_topics: topics}) =>
  topics.length > 0 && h('p', {class: 'error'}, `Not being copied: ${topics.slice(0, MAX_LINES).join(', ')}`, rest(topics, MAX_LINES));

function facts(link) {
  return [
    summaryLine(linkBadge(link.state), ` from ${link.from}`, link.progress && `: ${link.progress}`),
    uncopied(link),
    h('dl', {class: 'tiles'}, tile('Lag in messages', lagInMessages(link)), tile('Behind', lagInTime(link)),
      tile('Topics', count(link.mirror_count)), tile('Stopped partitions', count(link.stopped_partitions))),
  ];
}

/// Partitions with the same trouble appear together, and stopped partitions first.
function troubles(link) {
  const troubled = partitionsOf(link.mirrors).filter(each => each.reason).sort((one, other) => (other.state === 'stopped') - (one.state === 'stopped'));
  const all = [...link.troubles];
  for (const group of Map.groupBy(troubled, each => each.state + each.reason + each.remedy).values()) {
    all.push({...group[0], where: [linkBadge(group[0].state), group.slice(0, MAX_NAMES).map(each => each.name).join(', '), rest(group, MAX_NAMES)]});
  }
  return [
    all.slice(0, MAX_LINES).map(({reason, where, remedy}) =>
      div('problem', h('strong', null, reason), where && paragraph(where), remedy && paragraph(command(remedy)))),
    rest(all, MAX_LINES),
  ];
}

function losses(link) {
  const partitions = partitionsOf(link.mirrors.filter(mirror => mirror.state === 'failed_over'));
  if (!partitions.length) return null;
  const contact = partitions.reduce((first, each) => Math.min(first, each.last_contact_ms ?? -1), Infinity);
  return div('problem',
    h('strong', null, `What was written to the source after ${contact < 0 ? 'the last copied message' : time(contact)} may be missing`),
    lines(partitions.filter(each => each.copied_end_offset !== null && each.source_end_offset > each.copied_end_offset)
      .map(each => `${each.name} lacks the source's offsets ${each.copied_end_offset} to ${each.source_end_offset - 1}`)),
    lines(partitions.flatMap(each => each.aborted_transactions
      .map(cut => `${each.name}: aborted the transaction of producer ${cut.producer_id} from offset ${cut.first_offset}`))));
}

/// The buttons outlive a refresh, so they read `page.link` when they are clicked.
function actions(page) {
  const {state, mirrors, stopped_partitions: stopped} = page.link;
  const hasMirrors = !mirrors.every(isDetached);
  const direct = (text, work) => taskButton(text, page.result, work);
  return [
    state === 'paused' ? direct('Resume', () => page.post('resume')) : !isDetached(page.link) && direct('Pause', () => page.post('pause')),
    stopped > 0 && button('Repair partitions', () => repair(page)),
    state === 'copying' && hasMirrors && direct('Forward writes', () => page.post('forward')),
    state === 'forwarding' && button('Stop forwarding', () => stopForwarding(page)),
    direct('Check', () => check(page, page.result)),
    mirrors.length > 0 && direct('Verify', () => verify(page)),
    button('Change', () => alter(page.link, page.update)),
    hasMirrors && [button('Promote topics', () => promote(page)), button('Fail over topics', () => failOver(page), 'dangerous')],
    button('Delete the link', () => remove(page.link), 'dangerous'),
  ];
}

function stopForwarding(page) {
  openDialog({
    title: 'Stop forwarding?',
    action: 'Stop',
    dangerous: true,
    content: paragraph('Producers that have moved to this cluster can no longer write to the mirrors.'),
    submit: () => page.post('forward', {on: false}),
  });
}

function repair(page) {
  const choices = {none: 'Try again', skip_gap: 'Skip the gap, and delete the messages before it here too', truncate: 'Move messages that the source has lost into another topic'};
  openDialog({
    title: 'Repair stopped partitions',
    action: 'Repair',
    dangerous: true,
    content: [topicsField(), field('How', select('repair', Object.entries(choices)))],
    submit: values => page.post('resume', {topics: patterns(values.topics), repair: values.repair}, {allow_loss: true}),
  });
}

const differencesOf = (link, signal) => send('POST', path`links/${link.name}/check`, {body: {}, signal});

async function check({link, signal}, target) {
  replace(target, 'Checking…');
  replace(target, differenceList(await differencesOf(link, signal)));
}

function promote(page) {
  const checked = h('div', {class: 'preview', role: 'status'});
  check(page, checked).catch(error => replace(checked, errorBox(error)));
  openDialog({
    title: 'Promote topics?',
    action: 'Promote',
    dangerous: true,
    content: [
      paragraph('The last messages and offsets are copied, and the mirrors become writable. A Millrace source refuses writes from then on. At a Kafka source, stop the producers first.'),
      topicsField(), field('Roll back after, in seconds', numberInput('seconds', {min: 1, value: 60, required: true})),
      checked],
    submit: values => withConsent('Promote', loss =>
      page.post('promote', {topics: patterns(values.topics), timeout_ms: values.seconds * 1000}, {allow_loss: loss})),
  });
}

function failOver(page) {
  openDialog({
    title: 'Fail over topics?',
    action: 'Fail over',
    dangerous: true,
    content: [
      paragraph(`The mirrors become writable at once. Open transactions are aborted, and what is not copied yet stays missing. Lag in messages: ${lagInMessages(page.link)}.`),
      topicsField()],
    submit: values => page.post('failover', {topics: patterns(values.topics)}, {allow_loss: true}),
  });
}

function remove(link) {
  const mirrors = link.mirrors.filter(mirror => !isDetached(mirror));
  openDialog({
    ...deletion(link.name),
    content: paragraph('Its topics stay.', mirrors.length > 0 && ` This fails over ${plural(mirrors.length, 'mirror')}.`),
    submit: () => withConsent('Delete', loss => send('DELETE', path`links/${link.name}`, {query: {allow_loss: loss}})),
    next: '#/links',
  });
}

async function verify({link, result, signal}) {
  const progress = summaryLine('Verifying…');
  const totals = {records: 0, skipped: 0, differences: 0};
  const report = () => `${plural(totals.records, 'equal message')}, ${count(totals.skipped)} skipped, ${plural(totals.differences, 'difference')}`;
  result.replaceChildren(progress);
  for (const {topic, partition, name} of partitionsOf(link.mirrors)) {
    for (let offset = 0, end = Infinity; offset < end;) {
      const step = await send('POST', path`links/${link.name}/verify`, {body: {topic, partition, offset}, signal});
      if (!progress.isConnected) return; // another action has taken its place
      totals.records += step.records;
      totals.skipped += step.skipped;
      for (const text of step.differences) if (++totals.differences <= MAX_LINES) result.append(h('p', {class: 'error'}, `${name}: ${text}`));
      end = Math.min(end, step.end_offset);
      if (step.next_offset <= offset && offset < end) throw new Error(`Cannot compare ${name} beyond offset ${offset}`);
      offset = step.next_offset;
      progress.textContent = `So far ${report()}`;
    }
  }
  const omitted = (await differencesOf(link, signal)).differences.filter(({kind}) => ['unknown', 'link', 'topic'].includes(kind));
  progress.after(h('div', null, uncopied(link), lines(omitted.map(({reason}) => `Not compared: ${reason}`))));
  progress.textContent = `Compared: ${report()}`;
}
