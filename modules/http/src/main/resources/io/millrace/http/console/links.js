// The links of this cluster.

import {h, every} from './dom.js';
import {get, path} from './api.js';
import {Table} from './table.js';
import {count, plural} from './format.js';
import {STATE_COLUMNS, button} from './link-parts.js';
import {create, reverse, unfence} from './link-forms.js';

export async function show(container, {signal, fail}) {
  const table = new Table({
    label: 'Links',
    key: link => link.name,
    empty: 'No links. A link copies topics from another cluster, with their offsets.',
    columns: [
      {name: 'Link', sort: link => link.name, cell: title},
      {name: 'From', wide: true, sort: link => link.from},
      {name: 'Topics', number: true, wide: true, sort: link => link.mirror_count, format: count},
      ...STATE_COLUMNS,
    ],
  });
  container.append(
    h('div', {class: 'title'}, h('h1', null, 'Links')),
    h('div', {class: 'toolbar'}, button('Create a link', create, 'primary'), button('Reverse a link', reverse), button('Unfence topics', unfence)),
    table.element);
  await every(5, signal, async () => table.update((await get('links', {}, signal)).links), fail);
}

function title(link) {
  return h('span', null, h('a', {href: path`#/links/${link.name}`}, link.name),
    link.stopped_partitions > 0 && h('span', {class: 'badge bad'}, `${count(link.stopped_partitions)} stopped`),
    link.uncopied_topics.length > 0 && h('span', {class: 'badge bad'}, `${plural(link.uncopied_topics.length, 'topic')} not copied`),
    link.troubles.length > 0 && h('span', {class: 'badge warn'}, plural(link.troubles.length, 'warning')));
}
