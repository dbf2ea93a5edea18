// Buttons for what one request can fix. For the rest, the page only shows the command.

import {h, button} from './dom.js';
import {get, path, send} from './api.js';
import {openDialog} from './dialog.js';

/// By the `remedy` of a problem of the cluster. The functions get that problem.
const MENDS = {
  'undrain-node': {
    name: 'Let it lead again',
    action: 'Let it lead',
    title: ({node}) => `Let node ${node} lead partitions again?`,
    content: 'Clients go on at once with the new leaders.',
    run: ({node}) => send('PATCH', path`nodes/${node}`, {body: {drained: false}}),
    done: ({node}) => `Node ${node} can lead partitions again`,
  },
  'finish-upgrade': {
    name: 'Finish the upgrade',
    action: 'Finish it',
    title: () => 'Finish the upgrade?',
    content: 'Then no node can return to the old release. Nothing is interrupted.',
    run: async () => send('PATCH', 'cluster', {body: {feature_level: (await get('cluster')).supported_feature_level}}),
    done: () => 'The upgrade is finished',
  },
  'recover-partitions': {
    name: 'Give up the messages',
    action: 'Give them up',
    dangerous: true,
    title: ({topic, partition}) => `Recover ${topic ? `${topic}-${partition}` : 'all partitions without a leader'}?`,
    content: 'Messages that only stopped nodes have are lost, even if these nodes come back. If they can be started again, do that instead.',
    run: ({topic, partition}) => send('POST', 'partitions/recover', {query: {allow_loss: true}, body: topic ? {topic, partition} : {all: true}}),
    done: () => 'The partitions have leaders again',
  },
};

/// The button for the remedy of a problem; null if no request can carry it out.
export function mendButton(problem) {
  const mend = MENDS[problem.remedy];
  return mend ? button(mend.name, () => ask(mend, problem), 'small') : null;
}

function ask(mend, problem) {
  openDialog({
    title: mend.title(problem),
    action: mend.action,
    dangerous: mend.dangerous,
    content: h('p', null, mend.content),
    submit: () => mend.run(problem),
    done: mend.done(problem),
    next: () => dispatchEvent(new Event('fixed')),
  });
}
