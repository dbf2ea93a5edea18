// The settings of one node.

import {h, div, every, heading, anchor, badge, summaryLine} from './dom.js';
import {get, path} from './api.js';
import {Table, searchField, matches} from './table.js';
import {command} from './command.js';

const SOURCES = {broker: 'this node', cluster: 'the cluster', static: 'start-up'};

export async function show(container, {parts, signal, fail}) {
  const search = searchField('Filter settings');
  let settings = [];
  const table = new Table({
    label: 'Settings',
    key: setting => setting.name,
    empty: 'No such settings',
    columns: [
      {name: 'Setting', sort: setting => (setting.source === 'default' ? '1' : '0') + setting.name, cell: setting => h('code', null, setting.name)},
      {name: 'Value', cell: setting => setting.value ? h('code', {class: 'setting'}, setting.value) : h('i', null, setting.secret ? 'secret' : 'none')},
      {name: 'Source', field: 'source', format: source => source in SOURCES ? badge(SOURCES[source]) : source},
      {name: 'A change needs', wide: true, sort: setting => setting.read_only ? 'a restart' : 'no restart'},
    ],
  });
  const update = () => table.update(settings.filter(setting => matches(setting.name, search)));
  search.addEventListener('input', update);
  container.append(h('p', {class: 'path'}, anchor('#/nodes', 'Nodes')), heading(`Settings of node ${parts[1]}`),
    div('filters', search), table.element,
    summaryLine('To change a setting while the node runs: ', command(`millrace config set NAME=VALUE --broker ${Number(parts[1])}`)));
  await every(15, signal, async () => {
    ({settings} = await get(path`nodes/${parts[1]}/settings`, {}, signal));
    update();
  }, fail);
}
