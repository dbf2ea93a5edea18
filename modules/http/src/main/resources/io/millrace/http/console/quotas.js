// The quotas of users, clients, addresses and topics.

import {h, div, every, replace, button, heading} from './dom.js';
import {get, send} from './api.js';
import {Table} from './table.js';
import {bytes, exactly} from './format.js';
import {field, select, input, deletion, openDialog} from './dialog.js';
import {openPlan} from './plan.js';

const ENTITIES = {user: 'user', client_id: 'client id', ip: 'IP address', topic_prefix: 'topics that begin with'};

const UNITS = {KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40};

const QUOTAS = {
  producer_byte_rate: limit => `write ${bytes(limit)}/s`,
  consumer_byte_rate: limit => `read ${bytes(limit)}/s`,
  request_percentage: limit => `${limit} % of a thread`,
  controller_mutation_rate: limit => `create or delete ${limit} partitions/s`,
  connection_creation_rate: limit => `${limit} new connections/s`,
  disk_bytes: limit => `${bytes(limit)} on disk`,
};

export async function show(container, {signal, fail}) {
  const key = quota => `${target(quota)}/${quota.name}`;
  const table = new Table({
    label: 'Quotas',
    key,
    empty: 'No quotas are set.',
    columns: [
      {name: 'For', sort: target, cell: target},
      {name: 'Quota', wide: true, field: 'name', cell: quota => h('code', null, quota.name)},
      {name: 'Limit', field: 'limit', cell: quota => QUOTAS[quota.name]?.(quota.limit) ?? quota.limit},
      {name: 'Used', number: true, field: 'used_bytes', cell: used},
      {name: '', cell: quota => [
        button('Change', () => change(table.rows.find(row => key(row) === key(quota)), refresh), 'small'), ' ',
        button('Delete', () => remove(quota, refresh), 'small dangerous')]},
    ],
  });
  const refresh = async () => table.update((await get('quotas', {}, signal)).quotas);
  container.append(heading('Quotas', button('Set a quota', () => change(null, refresh), 'primary')), table.element);
  await every(15, signal, refresh, fail);
}

const patch = ({used_bytes, ...body}, query) => send('PATCH', 'quotas', {query, body});

/// `quota` is null for a new quota.
function change(quota, next) {
  const value = quota && exactly(quota.limit, quota.name.includes('byte') ? UNITS : {});
  openPlan({
    title: quota ? `${quota.name} of ${target(quota)}` : 'Set a quota',
    action: 'Set',
    content: [!quota && targetFields(), field('Limit', input('limit', {required: true, value}), 'A number, or a size such as 10MiB. Rates are per second and node.')],
    request: (values, mode) => {
      const defaults = Object.keys(ENTITIES).filter(type => values[type] === '*');
      const given = Object.entries(values).filter(([name, text]) => text && !defaults.includes(name));
      const limit = isFinite(values.limit) ? Number(values.limit) : values.limit;
      return patch({defaults, ...quota, ...Object.fromEntries(given), limit}, mode);
    },
    done: 'Set the quota',
    next,
  });
}

/// The choice of a quota, and a field for each entity that it can apply to.
function targetFields() {
  const name = select('name', Object.keys(QUOTAS));
  const fields = div('pair');
  const update = () => replace(fields, ({disk_bytes: ['topic_prefix'], connection_creation_rate: ['ip']}[name.value] ?? ['user', 'client_id'])
    .map(type => field(`For ${ENTITIES[type]}`, input(type), type !== 'topic_prefix' && '* for each without its own quota')));
  name.addEventListener('input', update);
  update();
  return [field('Quota', name), fields];
}

function remove(quota, next) {
  openDialog({...deletion(`${quota.name} of ${target(quota)}`), submit: () => patch({...quota, limit: null}), next});
}

function target(quota) {
  return Object.entries(ENTITIES).flatMap(([type, label]) =>
    quota.defaults.includes(type) ? `default ${label}` : quota[type] === null ? [] : `${label} ${quota[type]}`).join(', ');
}

function used({topic_prefix: prefix, used_bytes: size, limit}) {
  if (prefix === null) return null;
  return size === null ? 'unknown' : [h('meter', {max: limit, high: limit * 0.85, optimum: 0, value: size, 'aria-hidden': 'true'}), ' ', bytes(size)];
}
