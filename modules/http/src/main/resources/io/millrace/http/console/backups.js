// The backups in the object store: listing them, taking one, and restoring a topic.

import {h, replace, summaryLine} from './dom.js';
import {get, send} from './api.js';
import {field, openDialog, select, input} from './dialog.js';
import {bytes, count, plural, time} from './format.js';

async function runJob(target, body, signal, onProgress) {
  let progress = await send('POST', target, {body, signal});
  while (!progress.done) {
    onProgress(progress);
    progress = await send('POST', target, {body: {...body, job: progress.job}, signal});
  }
  return progress;
}

function report(place, summary, problems = []) {
  replace(place, summaryLine(summary), problems.map(problem => h('p', {class: 'error'}, problem)));
}

export async function flush(place, signal) {
  const uploaded = progress => `Uploaded ${plural(progress.uploaded_messages, 'message')}`;
  const flushed = await runJob('storage/flush', {}, signal,
    progress => report(place, `${uploaded(progress)}, ${count(progress.pending_messages)} left…`));
  const backup = flushed.backup_ms === null ? '' : `, and took the backup of ${time(flushed.backup_ms)}`;
  const notTiered = flushed.not_tiered.length === 0 ? '' : ` Not tiered: ${flushed.not_tiered.join(', ')}`;
  report(place, `${uploaded(flushed)}${backup}.${notTiered}`, flushed.problems.map(problem => `Not flushed: ${problem}`));
}

export async function restore(place, signal) {
  const {owner, backups} = await get('storage/backups', {}, signal);
  const status = h('div', {role: 'status'});
  const option = backup => [backup.time_ms, time(backup.time_ms) + (backup.cluster_id === owner ? '' : ` (cluster ${backup.cluster_id})`)];
  openDialog({
    title: 'Restore a topic',
    action: 'Restore',
    content: [
      field('Topic', input('topic', {required: true, maxlength: 249, autofocus: true})),
      field('Bring back', select('kind', [
        ['', 'the topic, as in the backup'],
        ['merge', 'the topic, before the messages of its replacement'],
        ['deleted', 'the messages that were deleted since the backup']])),
      field('Backup', select('at', [['', 'the newest that has the topic'], ...backups.reverse().map(option)])),
      field('New name', input('as', {maxlength: 249}), 'For a copy'),
      status,
    ],
    submit: async ({topic, kind, at, as}) => {
      if (kind === 'deleted' && !at) throw new Error('Choose a backup from before the deletion.');
      const choice = kind === 'deleted' ? {deleted_since: at} : {at: at || undefined, merge: kind === 'merge'};
      const restored = await runJob('storage/restore', {topic, as, ...choice}, signal,
        progress => report(status, `Copied ${bytes(progress.copied_bytes)} of ${bytes(progress.total_bytes)}…`));
      report(place, `Restored ${as || topic} with ${bytes(restored.copied_bytes)}.`, restored.warnings);
    },
  });
}
