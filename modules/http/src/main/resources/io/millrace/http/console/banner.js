// What is wrong with the cluster: one line above every page, which opens.

import {h, replace} from './dom.js';
import {command} from './command.js';
import {mendButton} from './mend.js';

/// The kinds of problems, causes before their effects.
const ORDER = ['disk', 'node', 'no-controller', 'offline-partitions', 'under-replicated-partitions', 'drained-node', 'unfinished-upgrade', 'no-access-control'];

/// With these, clients can do everything.
const WARNINGS = ['under-replicated-partitions', 'drained-node', 'unfinished-upgrade', 'no-access-control'];

const line = h('summary');
const list = h('ul');

/// The element is kept, so that it stays open when the problems change.
const details = h('details', null, line, list);

export function showProblems(problems) {
  if (!problems.length) {
    details.open = false;
    details.remove();
    return;
  }
  const sorted = problems.toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind));
  const [first, ...others] = sorted.map(problem => problem.summary);
  details.className = problems.every(problem => WARNINGS.includes(problem.kind)) ? 'warn' : 'bad';
  replace(line, h('strong', null, capitalised(first)),
    others.length > 0 && [h('span', {class: 'wide'}, ` · ${others.join(' · ')}`), h('span', {class: 'narrow'}, ` · ${others.length} more`)]);
  replace(list, sorted.map(problem => h('li', {'data-kind': problem.kind},
    h('p', null, capitalised(problem.detail)), h('p', null, command(capitalised(problem.next)), ' ', mendButton(problem)))));
  if (!details.isConnected) document.getElementById('banner').append(details);
}

function capitalised(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
