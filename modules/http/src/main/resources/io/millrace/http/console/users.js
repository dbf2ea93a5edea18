// The users that log in with a password, and the permissions of all clients.

import {h, div, every, replace, paragraph, button, heading, summaryLine, badge} from './dom.js';
import {get, login, path, send, sessionTicket, userName} from './api.js';
import {Table} from './table.js';
import {field, openDialog, select, input, checkbox, deletion} from './dialog.js';
import {openPlan} from './plan.js';
import {note} from './note.js';
import {words} from './format.js';

const OPERATIONS = {
  topic: ['all', 'read', 'write', 'create', 'delete', 'alter', 'describe', 'describe_configs', 'alter_configs'],
  group: ['all', 'read', 'delete', 'describe', 'describe_configs', 'alter_configs'],
  cluster: ['all', 'create', 'alter', 'describe', 'cluster_action', 'describe_configs', 'alter_configs', 'idempotent_write'],
  transactional_id: ['all', 'write', 'describe'],
  delegation_token: ['all', 'describe'],
  user: ['all', 'create_tokens', 'describe_tokens'],
};

export async function show(container, {signal, fail}) {
  const users = new Table({
    label: 'Users',
    key: user => user.name,
    empty: 'No users with a password.',
    columns: [
      {name: 'Name', field: 'name'},
      {name: 'Logs in with', wide: true, cell: user => user.mechanisms.join(', ')},
      {name: '', cell: user => [
        h('button', {class: 'small', 'aria-label': `Password of ${user.name}`, click: () => setPassword(user.name, refresh)}, 'Password'), ' ',
        h('button', {class: 'small dangerous', 'aria-label': `Delete ${user.name}`, click: () => remove(user.name, refresh)}, 'Delete')]},
    ],
  });
  const rights = new Table({
    label: 'Permissions',
    key: acl => JSON.stringify(acl),
    empty: 'No permissions are set.',
    columns: [
      {name: 'Who', field: 'principal'},
      {name: '', cell: acl => badge(acl.permission === 'allow' ? 'may' : 'may not', acl.permission === 'allow' ? 'good' : 'bad')},
      {name: 'What', field: 'operation', format: words},
      {name: 'Where', sort: acl => acl.resource_type + acl.resource_name, cell: acl => [
        words(acl.resource_type), ' ', acl.resource_type !== 'cluster' && h('code', null, acl.resource_name + (acl.pattern_type === 'prefixed' ? '*' : ''))]},
      {name: 'From', wide: true, cell: acl => acl.host === '*' ? 'anywhere' : acl.host},
      {name: '', cell: acl => button('Remove', () => removeRight(acl, refresh), 'small')},
    ],
  });
  const notice = summaryLine();
  const enableButton = () => button('Turn access control on', () => enable(refresh), 'small');
  const refresh = async () => {
    users.update((await get('users', {}, signal)).users);
    try {
      rights.update((await get('acls', {}, signal)).acls);
      const isOpen = (await get('cluster', {}, signal)).problems.some(problem => problem.kind === 'no-access-control');
      replace(notice, isOpen && ['These permissions have no effect yet: every client may do everything. ', enableButton()]);
    } catch (error) {
      if (error.code !== 'SECURITY_DISABLED') throw error;
      rights.update([]);
      replace(notice, 'Access control is off: every client may do everything. ',
        button('Add permissions first', () => send('POST', 'acls/enable', {query: {prepare: true}}).then(refresh, fail), 'small'), ' ', enableButton());
    }
  };
  container.append(
    heading('Users', button('Create a user', () => setPassword('', refresh), 'primary')),
    users.element,
    div('title', h('h2', null, 'Permissions'), button('Add a permission', () => addRight(refresh))),
    notice, rights.element);
  await every(15, signal, refresh, fail);
}

function enable(next) {
  openPlan({
    title: 'Turn access control on?',
    action: 'Turn on',
    dangerous: true,
    content: paragraph('Users may then do only what their permissions allow. This cannot be undone.'),
    describe: plan => !plan.costs.length && paragraph('No connected client would be refused.'),
    request: (_, mode) => send('POST', 'acls/enable', {query: mode}),
    next,
  });
}

function setPassword(name, onChanged) {
  openDialog({
    title: name ? `New password for ${name}` : 'Create a user',
    action: name ? 'Change' : 'Create',
    content: [
      name ? null : field('Name', input('name', {required: true, autofocus: true})),
      field('Password', input('password', {type: 'password', minlength: 8, required: true, autocomplete: 'new-password'}), 'At least 8 characters'),
      name ? null : paragraph('A new user has no permissions yet.'),
    ],
    submit: async values => {
      const user = name || values.name;
      await send(name ? 'PUT' : 'POST', name ? path`users/${user}` : 'users', {body: name ? {password: values.password} : {name: user, password: values.password}});
      if (name && name === userName() && !sessionTicket()) login(name, values.password); // the old one has just ended
      note(name ? `Changed the password of ${user}` : `Created ${user}`);
      await onChanged();
    },
  });
}

function remove(name, next) {
  openDialog({
    ...deletion(name),
    content: [
      paragraph('The user cannot log in any more, and its permissions end. Denials that stay apply to a new user with the same name.'),
      checkbox('delete_acls', 'Delete its denials too'),
    ],
    submit: values => send('DELETE', path`users/${name}`, {query: {delete_acls: 'delete_acls' in values}}),
    next,
  });
}

function addRight(onChanged) {
  const type = select('resource_type', Object.keys(OPERATIONS).map(one => [one, words(one)]));
  const operation = h('select', {name: 'operation'});
  const resource = input('resource_name', {placeholder: 'orders, or orders.* for all that begin with it'});
  const update = () => {
    operation.replaceChildren(...OPERATIONS[type.value].map(one => h('option', {value: one}, words(one))));
    resource.disabled = type.value === 'cluster';
  };
  type.addEventListener('change', update);
  update();
  openDialog({
    title: 'Add a permission',
    action: 'Add',
    content: [
      field('Who', input('principal', {required: true, autofocus: true, placeholder: 'billing'}), 'The name of a user; Group:NAME for a group of the identity provider; * for everybody'),
      field('Permission', select('permission', [['allow', 'may'], ['deny', 'may not']])),
      field('Kind', type), field('Name', resource), field('Operation', operation),
    ],
    submit: async values => {
      const name = values.resource_name || '';
      const isPrefix = name.length > 1 && name.endsWith('*');
      const added = await send('POST', 'acls', {body: {
        principal: values.principal.includes(':') ? values.principal : `User:${values.principal}`,
        permission: values.permission,
        operation: values.operation,
        resource_type: values.resource_type,
        resource_name: values.resource_type === 'cluster' ? 'kafka-cluster' : isPrefix ? name.slice(0, -1) : name,
        pattern_type: isPrefix ? 'prefixed' : 'literal',
        host: '*',
      }});
      note(['Added the permission', ...added.warnings ?? []].join('; '));
      await onChanged();
    },
  });
}

function removeRight(acl, next) {
  openDialog({
    title: 'Remove this permission?',
    action: 'Remove',
    dangerous: true,
    content: paragraph(`${acl.principal} ${acl.permission === 'allow' ? 'may' : 'may not'} ${acl.operation} ${acl.resource_type} ${acl.resource_name}${acl.pattern_type === 'prefixed' ? '*' : ''}`),
    submit: () => send('DELETE', 'acls', {query: acl}),
    next,
  });
}
