// Buttons for what one request can fix. For the rest, the page only shows the command.

import {h, button} from './dom.js';
import {get, path, send} from './api.js';
import {openDialog} from './dialog.js';

const MENDS = [
  {
    command: /millrace node drain (\d+) --undo/,
    name: 'Let it lead again',
    action: 'Let it lead',
    title: node => `Let node ${node} lead partitions again?`,
    content: 'Clients go on at once with the new leaders.',
    run: node => send('PATCH', path`nodes/${node}`, {body: {drained: false}}),
    done: node => `Node ${node} can lead partitions again`,
  },
  {
    command: /millrace cluster upgrade/,
    name: 'Finish the upgrade',
    action: 'Finish it',
    title: () => 'Finish the upgrade?',
    content: 'Then no node can return to the old release. Nothing is interrupted.',
    run: async () => send('PATCH', 'cluster', {body: {feature_level: (await get('cluster')).supported_feature_level}}),
    done: () => 'The upgrade is finished',
  },
  {
    command: /millrace topic recover-partition (--all|\S+ \d+)/,
    name: 'Give up the messages',
    action: 'Give them up',
    dangerous: true,
    title: which => `Recover ${which === '--all' ? 'all partitions without a leader' : which.replace(' ', '-')}?`,
    content: 'Messages that only stopped nodes have are lost, even if these nodes come back. If they can be started again, do that instead.',
    run: which => {
      const [topic, partition] = which.split(' ');
      return send('POST', 'partitions/recover', {body: which === '--all' ? {all: true} : {topic, partition: Number(partition)}});
    },
    done: () => 'The partitions have leaders again',
  },
];

/// The button for the command in a text; null if there is none.
export function mendButton(text) {
  for (const mend of MENDS) {
    const found = mend.command.exec(text || '');
    if (found) return button(mend.name, () => ask(mend, found[1]), 'small');
  }
  return null;
}

function ask(mend, subject) {
  openDialog({
    title: mend.title(subject),
    action: mend.action,
    dangerous: mend.dangerous,
    content: h('p', null, mend.content),
    submit: () => mend.run(subject),
    done: mend.done(subject),
    next: () => dispatchEvent(new Event('fixed')),
  });
}
