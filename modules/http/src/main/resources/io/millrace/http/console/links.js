// The links of this cluster.

import {h, div, every, button, heading, anchor, badge} from './dom.js';
import {get, path} from './api.js';
import {Table} from './table.js';
import {count, plural} from './format.js';
import {STATE_COLUMNS} from './link-parts.js';
import {create, reverse, unfence} from './link-forms.js';

export async function show(container, {signal, fail}) {
  const table = new Table({
    label: 'Links',
    key: link => link.name,
    empty: 'No links. A link copies topics from another cluster, with their offsets.',
    columns: [
      {name: 'Link', field: 'name', cell: title},
      {name: 'From', wide: true, field: 'from'},
      {name: 'Topics', number: true, wide: true, field: 'mirror_count', format: count},
      ...STATE_COLUMNS,
    ],
  });
  container.append(
    heading('Links'),
    div('toolbar', button('Create a link', create, 'primary'), button('Reverse a link', reverse), button('Unfence topics', unfence)),
    table.element);
  await every(5, signal, async () => table.update((await get('links', {}, signal)).links), fail);
}

function title(link) {
  return h('span', null, anchor(path`#/links/${link.name}`, link.name),
    link.stopped_partitions > 0 && badge(`${count(link.stopped_partitions)} stopped`, 'bad'),
    link.uncopied_topics.length > 0 && badge(`${plural(link.uncopied_topics.length, 'topic')} not copied`, 'bad'),
    link.troubles.length > 0 && badge(plural(link.troubles.length, 'warning'), 'warn'));
}
