// Who is connected, and what each client does.

import {h, div, every, replace, anchor} from './dom.js';
import {get} from './api.js';
import {Table, searchField} from './table.js';
import {bytes, count, duration, plural, rate} from './format.js';
import {link} from './topics.js';

const SHOWN_ERRORS = 2;
const RECENT_MS = 60_000;

export async function show(container, {signal, fail}) {
  const search = searchField('Filter by client, user or topic');
  const gone = h('input', {type: 'checkbox'});
  const missing = div('summary');
  let clients = [];
  const bytesColumn = (name, field) =>
    ({name, number: true, sort: client => client[field], cell: client => client[field] ? `${bytes(client[field])}/s` : '–'});
  const table = new Table({
    label: 'Clients',
    key: client => JSON.stringify(identity(client)),
    empty: 'No such client is connected.',
    columns: [
      {name: 'Client', field: 'client_id', cell: client => [client.client_id || '–',
        h('small', null, `${client.address} · ${client.connections ? plural(client.connections, 'connection') : 'disconnected'}`)]},
      {name: 'User', field: 'user'},
      {name: 'Software', wide: true, sort: client => `${client.software} ${client.version}`,
        cell: client => [client.software ?? '–', h('small', null, client.version)]},
      {name: 'Uses', cell: client => [links('writes', client.writes, link), links('reads', client.reads, link),
        links('in group', client.groups, group => `#/groups/${encodeURIComponent(group)}`)]},
      {name: 'Requests/s', number: true, wide: true, field: 'requests_per_second', format: rate},
      bytesColumn('In', 'produced_bytes_per_second'),
      bytesColumn('Out', 'fetched_bytes_per_second'),
      {name: 'Errors and throttling', sort: client => client.errors.length + (client.throttling ? 1 : 0), cell: troubles},
    ],
  });
  const update = () => table.update(clients.filter(client => (gone.checked || client.connections > 0)
    && [identity(client), client.writes, client.reads, client.groups, client.errors.map(error => error.topic)]
      .join(' ').toLowerCase().includes(search.value.trim().toLowerCase())));
  search.addEventListener('input', update);
  gone.addEventListener('change', update);
  container.append(h('h1', null, 'Clients'),
    div('filters', search, h('label', null, gone, ' Recently disconnected')), table.element, missing);
  await every(5, signal, async () => {
    const list = await get('clients', {all: true}, signal);
    clients = list.clients;
    replace(missing, list.gaps.map(gap => h('p', null, gap)));
    update();
  }, fail);
}

const identity = client => [client.client_id, client.user, client.address, client.software, client.version];
const when = ageMs => ageMs < 1000 ? 'now' : `${duration(ageMs / 1000)} ago`;

function links(verb, names, address) {
  return names.length > 0 && h('div', null, verb, names.map((name, index) => [index ? ', ' : ' ', anchor(address(name), name)]));
}

function troubles({throttling, errors}) {
  const line = (title, kind, ageMs, details, message) => h('div', {title: message},
    h('span', {class: ageMs < RECENT_MS ? `badge ${kind}` : 'badge'}, title),
    h('small', null, [...details, when(ageMs)].filter(Boolean).join(' · ')));
  return [
    throttling && line('throttled', 'warn', throttling.age_ms, [`${throttling.quota} ${count(throttling.limit)}`]),
    errors.slice(0, SHOWN_ERRORS).map(error => line(error.error.toLowerCase().replaceAll('_', ' '), 'bad', error.age_ms,
      [error.api, error.topic ?? error.group, plural(error.count, 'time')], error.message)),
  ];
}
