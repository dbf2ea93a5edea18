// The users that log in with a password, and the permissions of all clients.

import {h, every, replace} from './dom.js';
import {get, path, send} from './api.js';
import {Table} from './table.js';
import {field, openDialog, select} from './dialog.js';
import {note} from './note.js';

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
      {name: 'Name', sort: user => user.name},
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
      {name: 'Who', sort: acl => acl.principal},
      {name: '', cell: acl => h('span', {class: acl.permission === 'allow' ? 'badge good' : 'badge bad'}, acl.permission === 'allow' ? 'may' : 'may not')},
      {name: 'What', sort: acl => acl.operation, cell: acl => acl.operation.replaceAll('_', ' ')},
      {name: 'Where', sort: acl => acl.resource_type + acl.resource_name, cell: acl => [
        acl.resource_type.replaceAll('_', ' '), ' ', acl.resource_type !== 'cluster' && h('code', null, acl.resource_name + (acl.pattern_type === 'prefixed' ? '*' : ''))]},
      {name: 'From', wide: true, cell: acl => acl.host === '*' ? 'anywhere' : acl.host},
      {name: '', cell: acl => h('button', {class: 'small', click: () => removeRight(acl, refresh)}, 'Remove')},
    ],
  });
  const notice = h('p', {class: 'summary'});
  const refresh = async () => {
    users.update((await get('users', {}, signal)).users);
    try {
      rights.update((await get('acls', {}, signal)).acls);
      replace(notice);
    } catch (error) {
      if (error.code !== 'SECURITY_DISABLED') throw error;
      rights.update([]);
      replace(notice, 'Access control is off: every client may do everything. To turn it on, start the nodes with ',
        h('code', null, '--set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'));
    }
  };
  container.append(
    h('div', {class: 'title'}, h('h1', null, 'Users'), h('button', {class: 'primary', click: () => setPassword('', refresh)}, 'Create a user')),
    users.element,
    h('div', {class: 'title'}, h('h2', null, 'Permissions'), h('button', {click: () => addRight(refresh)}, 'Add a permission')),
    notice, rights.element);
  await every(15, signal, refresh, fail);
}

function setPassword(name, onChanged) {
  openDialog({
    title: name ? `New password for ${name}` : 'Create a user',
    action: name ? 'Change' : 'Create',
    content: [
      name ? null : field('Name', h('input', {name: 'name', required: true, autocomplete: 'off', autofocus: true})),
      field('Password', h('input', {name: 'password', type: 'password', minlength: 8, required: true, autocomplete: 'new-password'}), 'At least 8 characters'),
      name ? null : h('p', null, 'A new user has no permissions yet.'),
    ],
    submit: async values => {
      const user = name || values.name;
      await send(name ? 'PUT' : 'POST', name ? path`users/${user}` : 'users', {body: name ? {password: values.password} : {name: user, password: values.password}});
      note(name ? `Changed the password of ${user}` : `Created ${user}`);
      await onChanged();
    },
  });
}

function remove(name, onChanged) {
  const withAcls = h('input', {type: 'checkbox', name: 'delete_acls'});
  openDialog({
    title: `Delete ${name}?`,
    action: 'Delete',
    dangerous: true,
    content: h('div', null,
      h('p', null, 'The user cannot log in any more. Permissions that stay apply to a new user with the same name.'),
      h('p', null, h('label', null, withAcls, ' Delete its permissions too'))),
    submit: async () => {
      await send('DELETE', path`users/${name}`, {query: {delete_acls: withAcls.checked}});
      note(`Deleted ${name}`);
      await onChanged();
    },
  });
}

function addRight(onChanged) {
  const type = h('select', {name: 'resource_type'}, Object.keys(OPERATIONS).map(one => h('option', {value: one}, one.replaceAll('_', ' '))));
  const operation = h('select', {name: 'operation'});
  const resource = h('input', {name: 'resource_name', autocomplete: 'off', placeholder: 'orders, or orders.* for all that begin with it'});
  const update = () => {
    operation.replaceChildren(...OPERATIONS[type.value].map(one => h('option', {value: one}, one.replaceAll('_', ' '))));
    resource.disabled = type.value === 'cluster';
  };
  type.addEventListener('change', update);
  update();
  openDialog({
    title: 'Add a permission',
    action: 'Add',
    content: [
      field('Who', h('input', {name: 'principal', required: true, autofocus: true, autocomplete: 'off', placeholder: 'billing'}), 'The name of a user; Group:NAME for a group of the identity provider; * for everybody'),
      field('Permission', select('permission', [['allow', 'may'], ['deny', 'may not']])),
      field('Kind', type), field('Name', resource), field('Operation', operation),
    ],
    submit: async values => {
      const name = values.resource_name || '';
      const isPrefix = name.length > 1 && name.endsWith('*');
      await send('POST', 'acls', {body: {
        principal: values.principal.includes(':') ? values.principal : `User:${values.principal}`,
        permission: values.permission,
        operation: values.operation,
        resource_type: values.resource_type,
        resource_name: values.resource_type === 'cluster' ? 'kafka-cluster' : isPrefix ? name.slice(0, -1) : name,
        pattern_type: isPrefix ? 'prefixed' : 'literal',
        host: '*',
      }});
      note('Added the permission');
      await onChanged();
    },
  });
}

function removeRight(acl, onChanged) {
  openDialog({
    title: 'Remove this permission?',
    action: 'Remove',
    dangerous: true,
    content: h('p', null, `${acl.principal} ${acl.permission === 'allow' ? 'may' : 'may not'} ${acl.operation} ${acl.resource_type} ${acl.resource_name}${acl.pattern_type === 'prefixed' ? '*' : ''}`),
    submit: async () => {
      await send('DELETE', 'acls', {query: acl});
      await onChanged();
    },
  });
}
