// The right that a request lacks, with a button that grants it for users who may do that.

import {h} from './dom.js';
import {get, send, userName} from './api.js';
import {note, openDialog} from './dialog.js';

/// The ACL that a command such as `millrace acl allow billing read topic orders` adds; null for other texts.
export function missingRight(text) {
  const command = (text || '').split('millrace acl allow ')[1];
  const words = (command?.match(/(?:'[^']*'|\\'|[^\s'\\])+/g) || []).map(word => word.replace(/'([^']*)'|\\'/g, (_, quoted) => quoted ?? "'"));
  const [user, operation, type, name] = words;
  if (words.length !== (type === 'cluster' ? 3 : 4)) return null;
  return {
    principal: user.indexOf(':') > 0 ? user : 'User:' + user,
    permission: 'allow',
    operation: operation.replaceAll('-', '_'),
    resource_type: type.replaceAll('-', '_'),
    resource_name: type === 'cluster' ? 'kafka-cluster' : name,
  };
}

/// Who may see the ACLs, by name. Others are not offered a button that would fail.
const administrators = new Map();

export function grantButton(text) {
  const right = missingRight(text);
  if (!right) return null;
  const user = userName();
  const button = h('button', {type: 'button', class: 'small', hidden: !administrators.get(user), click: () => grant(right)}, 'Grant');
  if (!administrators.has(user)) {
    administrators.set(user, false);
    get('acls').then(() => {
      administrators.set(user, true);
      button.hidden = false;
    }, () => {});
  }
  return button;
}

function grant(right) {
  const isWithinDialog = document.querySelector('dialog[open]') !== null;
  openDialog({
    title: 'Grant this right?',
    action: 'Grant it',
    content: h('p', null, `${right.principal} may then ${right.operation.replaceAll('_', ' ')} `,
      right.resource_type === 'cluster' ? 'the cluster' : [right.resource_type.replaceAll('_', ' '), ' ', h('code', null, right.resource_name)], '.'),
    submit: async () => {
      await send('POST', 'acls', {body: right});
      note('Added the right');
      if (!isWithinDialog) dispatchEvent(new HashChangeEvent('hashchange')); // shows the page again
    },
  });
}
