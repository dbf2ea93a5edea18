// What is wrong with a request, and what to do. A missing permission has a button that grants it, for users who may do that.

import {h, replace, button} from './dom.js';
import {get, send, userName} from './api.js';
import {command} from './command.js';
import {openModal} from './modal.js';
import {note} from './note.js';

export function problemText(problem) {
  return [h('strong', null, problem.message), problem.next && h('p', null, command(problem.next), ' ', grantButton(problem.missingPermission))];
}

export const errorBox = problem => h('div', {class: 'error', role: 'alert'}, problemText(problem));

/// A button that is disabled while its work runs, and shows a failure in `place`.
export const taskButton = (text, place, work) => button(text, async ({target}) => {
  replace(place);
  target.disabled = true;
  await work().catch(error => place.append(errorBox(error)));
  target.disabled = false;
});

/// Who may see the ACLs, by name. Others are not offered a button that would fail.
const administrators = new Map();

function grantButton(right) {
  if (!right) return null;
  const user = userName();
  const offer = h('button', {class: 'small', hidden: !administrators.get(user), click: () => grant(right)}, 'Grant');
  if (!administrators.has(user)) {
    administrators.set(user, false);
    get('acls').then(() => {
      administrators.set(user, true);
      offer.hidden = false;
    }, () => {});
  }
  return offer;
}

function grant(right) {
  const isWithinDialog = document.querySelector('dialog[open]') !== null;
  openModal({
    title: 'Grant this permission?',
    action: 'Grant it',
    content: h('p', null, `${right.principal} may then ${right.operation.replaceAll('_', ' ')} `,
      right.resource_type === 'cluster' ? 'the cluster' : [right.resource_type.replaceAll('_', ' '), ' ', h('code', null, right.resource_name)], '.'),
    submit: async () => {
      await send('POST', 'acls', {body: right});
      note('Added the permission');
      if (!isWithinDialog) dispatchEvent(new HashChangeEvent('hashchange')); // shows the page again
    },
  }, problemText);
}
