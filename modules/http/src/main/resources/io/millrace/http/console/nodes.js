// The nodes, their disks, the partitions that move between them, and the quorum that keeps the metadata.

import {h, every, summaryLine, anchor, badge} from './dom.js';
import {get} from './api.js';
import {Table} from './table.js';
import {bytes, count, duration} from './format.js';
import {command} from './command.js';
import {showMoves} from './moves.js';

const GOOD = ['up'];

export async function show(container, {signal, fail}) {
  const table = new Table({
    label: 'Nodes',
    key: node => String(node.id),
    empty: 'No nodes',
    columns: [
      {name: 'Node', field: 'id', cell: node => anchor(`#/nodes/${node.id}`, `node ${node.id}`)},
      {name: 'State', field: 'state', cell: node => [
        h('span', {class: GOOD.includes(node.state) ? 'badge good' : node.state === 'drained' ? 'badge warn' : 'badge bad'},
          node.state === 'fenced' ? 'down (fenced)' : node.state),
        node.roles.length === 1 && badge(`${node.roles[0]} only`),
        node.cordoned && badge('cordoned', 'warn'),
        node.moves_to && badge('is emptied', 'warn'),
        node.problem && h('small', null, node.problem)]},
      {name: 'Address', wide: true, field: 'host', cell: node => `${node.host}:${node.port}`},
      {name: 'Rack', wide: true, sort: node => node.rack ?? '', cell: node => node.rack || '–'},
      {name: 'Version', wide: true, sort: node => node.version ?? '', cell: node => node.commit ? `${node.version} (${node.commit})` : node.version ?? '–'},
      {name: 'Leads', number: true, field: 'leaders', format: count},
      {name: 'Holds', number: true, wide: true, field: 'replicas', format: count},
      {name: 'Disk', cell: node => node.disks.length ? node.disks.map(disk) : '–'},
    ],
  });
  const voters = new Table({
    label: 'Metadata quorum',
    key: replica => String(replica.node),
    empty: 'The quorum has no leader, or you may not see it.',
    columns: [
      {name: 'Node', field: 'node', cell: replica => `node ${replica.node}`},
      {name: 'Role', field: 'role', cell: replica => badge(replica.role, replica.role === 'controller' ? 'good' : '')},
      {name: 'Lag', number: true, field: 'lag', format: count},
      {name: 'Last fetch', number: true, field: 'seconds_since_fetch', cell: replica => replica.role === 'controller' || replica.seconds_since_fetch === null ? '–' : `${duration(replica.seconds_since_fetch)} ago`},
    ],
  });
  container.append(h('h1', null, 'Nodes'), table.element);
  showMoves(container, null, {signal, fail});
  container.append(h('h2', null, 'Metadata quorum'),
    summaryLine('The voters keep the metadata of the cluster. One of them is the controller, which chooses the leaders of partitions.'),
    voters.element, h('h2', null, 'Add a node'),
    h('p', null, 'On the machine of a node, this prints the command that starts another one: ', command('millrace cluster invite')));
  const quorum = every(5, signal, async () => {
    try {
      voters.update((await get('quorum', {}, signal)).replicas);
    } catch (error) {
      if (error.status !== 403 && error.status !== 503) throw error;
      voters.update([]);
    }
  }, fail);
  await every(5, signal, async () => table.update((await get('nodes', {}, signal)).nodes), fail);
  await quorum;
}

function disk({path, total_bytes: total, usable_bytes: free, problem}) {
  if (problem) return h('div', null, badge(problem, 'bad'));
  if (!total || free === null || free === undefined) return h('div', null, path);
  const used = 1 - free / total;
  return h('div', {class: 'disk', title: path},
    h('meter', {min: 0, max: 1, high: 0.85, optimum: 0, value: used.toFixed(3), 'aria-label': `${path} is ${Math.round(used * 100)} % full`}),
    ` ${bytes(free)} free of ${bytes(total)}`);
}
