// The partitions that are moving to other nodes.

import {h, every, anchor} from './dom.js';
import {getIfAllowed} from './api.js';
import {Table} from './table.js';
import {link} from './topics.js';

/// Adds a section with the moves of a topic, which is hidden while it has none; or of all topics, if `topic` is null.
export function showMoves(container, topic, {signal, fail}) {
  const nodes = ids => ids.map(id => `node ${id}`).join(', ') || '–';
  const table = new Table({
    label: 'Moves in progress',
    key: move => `${move.topic}/${move.partition}`,
    empty: 'No partition is moving to another node.',
    columns: [
      {name: 'Topic', field: 'topic', cell: move => anchor(link(move.topic, 'partitions'), move.topic)},
      {name: 'Partition', number: true, field: 'partition'},
      {name: 'From', cell: move => nodes(move.removing)},
      {name: 'To', cell: move => nodes(move.adding)},
      {name: 'Copied', number: true, field: 'copied_percent', cell: ({copied_percent: percent}) =>
        percent === null ? 'unknown' : [h('meter', {max: 100, value: percent, 'aria-hidden': 'true'}), ` ${percent} %`]},
    ],
  });
  const section = h('section', {hidden: true}, h('h2', null, 'Moves in progress'), table.element);
  container.append(section);
  return every(5, signal, async () => {
    const moves = (await getIfAllowed('moves', {}, signal))?.moves.filter(move => topic === null || move.topic === topic);
    section.hidden = !moves || (topic !== null && !moves.length);
    table.update(moves ?? []);
  }, fail);
}
