// The consumer groups with their lag.

import {h, div, every, heading, anchor, badge} from './dom.js';
import {get, path} from './api.js';
import {Table, searchField, matches} from './table.js';
import {count, duration} from './format.js';
import {Rates, rateColumns, trendColumn} from './metrics.js';

/// The age of a lag takes a read of the partition. The groups of a page share so many reads.
const MAX_AGES = 200;

const REQUESTS_AT_A_TIME = 4;

export async function show(container, {signal, fail}) {
  const search = searchField('Filter by name');
  const internal = h('input', {type: 'checkbox', name: 'internal'});
  let groups = [];
  const lags = new Map();
  const rates = new Rates({signal, fail}, () => groups.length && update());
  const ratesOf = group => rates.groups.get(group.group_id);
  let unmeasured = [];
  const table = new Table({
    label: 'Consumer groups',
    key: group => group.group_id,
    onTurn: () => measurePage(),
    empty: 'No consumer groups. They appear when a client reads as a member of one.',
    columns: [
      {name: 'Group', field: 'group_id', cell: groupName},
      {name: 'State', field: 'state', format: stateBadge},
      {name: 'Topics', wide: true, cell: group => lags.get(group.group_id)?.topics.join(', ') ?? '–'},
      ...rateColumns(ratesOf),
      {name: 'Lag', number: true, sort: group => lags.get(group.group_id)?.records, format: count},
      {name: 'Behind', number: true, sort: group => lags.get(group.group_id)?.seconds, cell: group => age(lags.get(group.group_id))},
      trendColumn(ratesOf),
    ],
  });
  const shown = () => groups.filter(group =>
    matches(group.group_id, search) && (internal.checked || !group.internal));
  const update = () => table.update(shown());
  const measure = async ({group_id: id}) => {
    try {
      const query = {max_ages: Math.ceil(MAX_AGES / table.visible.length)};
      const {offsets, uncommitted} = await get(path`consumer-groups/${id}/offsets`, query, signal);
      lags.set(id, total([...offsets, ...uncommitted]));
    } catch {
      lags.delete(id); // the group was deleted meanwhile, or has no coordinator now
    }
  };
  const measurePage = async () => {
    const own = unmeasured = [...table.visible];
    await Promise.all(Array.from({length: REQUESTS_AT_A_TIME}, async () => {
      while (own === unmeasured && own.length && !signal.aborted) await measure(own.shift());
    }));
    update();
  };
  for (const filter of [search, internal]) filter.addEventListener('input', () => { update(); table.turnTo(0); });
  container.append(heading('Consumer groups'),
    div('filters', search, h('label', null, internal, ' Internal groups')), table.element);
  await every(5, signal, async () => {
    groups = (await get('consumer-groups', {}, signal)).groups;
    update();
    await measurePage();
  }, fail);
}

function age(lag) {
  return (lag?.seconds && lag.lacksAges ? '≥ ' : '') + duration(lag?.seconds);
}

export function groupLink(group) {
  return '#/groups/' + encodeURIComponent(group);
}

/// A link to a group of a list, with its kind unless it is a consumer group.
export function groupName(group) {
  const kind = group.internal ? 'internal' : {share: 'queue', streams: 'streams'}[group.type];
  return [anchor(groupLink(group.group_id), group.group_id), kind && [' ', badge(kind)]];
}

export function stateBadge(state) {
  const isActive = /^(stable|assigning|reconciling|preparingrebalance|completingrebalance)$/i.test(state);
  return badge(state, isActive ? 'good' : '');
}

/// The lag in all partitions together, and the age of the oldest message that was not read. The lag is null if that of
/// a partition is unknown, because its leader does not respond, or if the group has no partitions.
export function total(offsets) {
  const ages = offsets.map(offset => offset.lag_seconds).filter(age => age !== null && age !== undefined);
  return {
    records: offsets.reduce((sum, offset) => sum === null || offset.lag === null ? null : sum + offset.lag,
      offsets.length ? 0 : null),
    seconds: ages.length ? Math.max(...ages) : null,
    lacksAges: ages.length < offsets.length,
    topics: [...new Set(offsets.map(offset => offset.topic))],
  };
}
