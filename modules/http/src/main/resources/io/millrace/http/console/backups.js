// The backups in the object store: listing them, taking one, and restoring a topic.

import {h, replace} from './dom.js';
import {get, send} from './api.js';
import {field, openDialog, select} from './dialog.js';
import {bytes, count, plural, time} from './format.js';
import {problemText} from './problem.js';

/// Buttons that show their progress and outcome in `place`.
export function backupButtons(place, signal) {
  const button = (text, action) => {
    const element = h('button', {hidden: true, click: async () => {
      element.disabled = true;
      try {
        await action(place, signal);
      } catch (error) {
        if (!signal.aborted) replace(place, h('div', {class: 'error', role: 'alert'}, problemText(error)));
      } finally {
        element.disabled = false;
      }
    }}, text);
    return element;
  };
  return [button('Flush', flush), button('Restore a topic', restore)];
}

async function runJob(target, body, signal, onProgress) {
  let progress = await send('POST', target, {body, signal});
  while (!progress.done) {
    onProgress(progress);
    progress = await send('POST', target, {body: {...body, job: progress.job}, signal});
  }
  return progress;
}

function report(place, summary, problems = []) {
  replace(place, h('p', {class: 'summary'}, summary), problems.map(problem => h('p', {class: 'error'}, problem)));
}

async function flush(place, signal) {
  const uploaded = progress => `Uploaded ${plural(progress.uploaded_messages, 'message')}`;
  const flushed = await runJob('storage/flush', {}, signal,
    progress => report(place, `${uploaded(progress)}, ${count(progress.pending_messages)} left…`));
  const backup = flushed.backup_ms === null ? '' : `, and took the backup of ${time(flushed.backup_ms)}`;
  const notTiered = flushed.not_tiered.length === 0 ? '' : ` Not tiered: ${flushed.not_tiered.join(', ')}`;
  report(place, `${uploaded(flushed)}${backup}.${notTiered}`, flushed.problems.map(problem => `Not flushed: ${problem}`));
}

async function restore(place, signal) {
  const {owner, backups} = await get('storage/backups', {}, signal);
  const status = h('div', {role: 'status'});
  const option = backup => h('option', {value: String(backup.time_ms)},
    time(backup.time_ms), backup.cluster_id !== owner && ` (cluster ${backup.cluster_id})`);
  openDialog({
    title: 'Restore a topic',
    action: 'Restore',
    content: [
      field('Topic', h('input', {name: 'topic', required: true, maxlength: 249, autocomplete: 'off', autofocus: true})),
      field('Bring back', select('kind', [
        ['', 'the topic, as in the backup'],
        ['merge', 'the topic, before the messages of its replacement'],
        ['deleted', 'the messages that were deleted since the backup']])),
      field('Backup', h('select', {name: 'at'}, h('option', {value: ''}, 'the newest that has the topic'), backups.reverse().map(option))),
      field('New name', h('input', {name: 'as', maxlength: 249, autocomplete: 'off'}), 'For a copy'),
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
