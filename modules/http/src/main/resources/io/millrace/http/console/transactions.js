// The transactional producers, with their latest transaction.

import {h, every, replace, paragraph, anchor, badge} from './dom.js';
import {get} from './api.js';
import {Table} from './table.js';
import {count, duration} from './format.js';
import {command} from './command.js';
import {link} from './topics.js';

export async function show(container, {signal, fail}) {
  const missing = h('div', {class: 'error', role: 'alert'});
  const table = new Table({
    label: 'Transactions',
    key: transaction => transaction.transactional_id,
    empty: 'No transactions. They appear when a producer has a transactional id.',
    sortBy: 2,
    descending: true,
    columns: [
      {name: 'Transactional id', field: 'transactional_id'},
      {name: 'State', field: 'state', cell: ({state, age_ms: age}) =>
        badge(state.replaceAll('_', ' '), age === null ? '' : 'good')},
      {name: 'Open for', number: true, field: 'age_ms', cell: ({age_ms: age}) => age !== null && duration(age / 1000)},
      {name: 'Timeout', number: true, wide: true, field: 'timeout_ms', cell: transaction => duration(transaction.timeout_ms / 1000)},
      {name: 'Writes to', cell: transaction => Object.entries(transaction.partitions).map(([topic, numbers]) =>
        h('div', null, anchor(link(topic), topic), `: ${numbers.join(', ')}`))},
      {name: 'Coordinator', number: true, wide: true, field: 'coordinator', cell: transaction => `node ${transaction.coordinator}`},
    ],
  });
  container.append(h('h1', null, 'Transactions'), missing, table.element, h('h2', null, 'If consumers wait'),
    paragraph('Consumers of committed messages stop before an open transaction. This aborts it, and shuts its producer out: ', command('millrace txn fence ID')),
    paragraph('This finds transactions that no coordinator knows: ', command('millrace txn hanging')));
  await every(5, signal, async () => {
    const {transactions, omitted, silent_nodes: silent} = await get('transactions', {}, signal);
    replace(missing, silent.map(node => paragraph(`Node ${node} does not list its transactions, so some may be missing.`)),
      omitted > 0 && paragraph(`${count(omitted)} more are not shown. `, command('This lists all: millrace txn list')));
    table.update(transactions);
  }, fail);
}
