// What is on the disks and in the object store, and the verification of the store.

import {h, div, every, replace, tile, heading, anchor, summaryLine, badge} from './dom.js';
import {get, send} from './api.js';
import {flush, restore} from './backups.js';
import {Table} from './table.js';
import {bytes, count, duration, plural} from './format.js';
import {command} from './command.js';
import {taskButton} from './problem.js';

const MAX_FINDINGS = 1000;

export async function show(container, {signal, fail}) {
  const summary = h('div');
  const verification = h('div', {role: 'status'});
  const task = (text, work) => taskButton(text, verification, () => work(verification, signal));
  const writing = [task('Flush', flush), task('Restore a topic', restore)];
  const actions = h('div', {class: 'actions', hidden: true}, writing, task('Verify the store', verify));
  const size = (name, field) => ({name, number: true, field, format: bytes});
  const table = new Table({
    label: 'Storage by topic',
    key: topic => topic.name,
    empty: 'No topics.',
    columns: [
      {name: 'Topic', field: 'name', cell: topic => anchor(`#/topics/${encodeURIComponent(topic.name)}`, topic.name)},
      {name: 'Tiering', field: 'tiering'},
      size('Local', 'local_bytes'),
      size('In the store', 'remote_bytes'),
      {name: 'Objects', number: true, wide: true, field: 'objects', format: count},
      {name: 'To upload', number: true, wide: true, field: 'pending_messages', format: count},
      {name: 'Waiting', number: true, wide: true, field: 'upload_lag_ms',
        cell: topic => topic.upload_lag_ms < 1000 ? '–' : duration(topic.upload_lag_ms / 1000)},
    ],
  });
  container.append(heading('Storage', actions), summary, verification, table.element);
  await every(5, signal, async () => {
    const status = await get('storage', {}, signal);
    actions.hidden = status.location === null;
    for (const each of writing) each.hidden = status.read_only;
    replace(summary, problems(status), status.location === null ? withoutStore() : facts(status));
    table.update(status.topics);
  }, fail);
}

function problems(status) {
  return [
    status.nodes.filter(node => node.problem).map(node =>
      div('problem', h('strong', null, `Node ${node.id} has a problem with the store`), h('p', null, node.problem))),
    status.silent_nodes.map(node => h('p', {class: 'error'}, `Node ${node} does not respond, so the partitions that it leads are missing.`)),
  ];
}

function withoutStore() {
  return summaryLine('There is no object store. To use one: ', command('millrace start --object-store s3://BUCKET/PREFIX'));
}

function facts(status) {
  const dollars = status.storage_dollars_per_month + status.request_dollars_per_month;
  return [
    summaryLine(status.location, status.read_only && ', read-only'),
    h('dl', {class: 'tiles'},
      tile('In the store', bytes(status.remote_bytes)),
      tile("On the leaders' disks", bytes(status.topics.reduce((sum, topic) => sum + topic.local_bytes, 0))),
      tile('Age of the backup', status.backup_ms === null ? 'none yet' : duration(Math.max(1, (Date.now() - status.backup_ms) / 1000))),
      tile("A month at S3's prices", `$${dollars.toFixed(2)}`)),
  ];
}

async function verify(place, signal) {
  const progress = summaryLine('Verifying…');
  const findings = h('div');
  const counts = {missing: 0, corrupt: 0, orphaned: 0};
  let objects = 0;
  let after = '';
  place.replaceChildren(progress, findings);
  do {
    const step = await send('POST', 'storage/verify', {body: {after}, signal});
    objects += step.objects;
    after = step.next;
    for (const finding of step.findings) {
      if (++counts[finding.kind] > MAX_FINDINGS) continue;
      findings.append(h('p', null,
        badge(finding.kind, finding.kind === 'orphaned' ? '' : 'bad'), h('code', null, finding.key), ' ', finding.detail));
    }
    progress.textContent = `Checked ${plural(objects, 'object')}${after ? ' so far' : ''}: `
      + Object.entries(counts).map(([kind, number]) => `${count(number)} ${kind}`).join(', ');
  } while (after);
}
