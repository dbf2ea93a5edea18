// The present rates of topics and groups, and whether their backlog gets better or worse.

import {h, every, badge} from './dom.js';
import {get} from './api.js';
import {duration, rate} from './format.js';

/// The rates for a list. They are read on their own, so that a slow node does not hold the list up.
export class Rates {
  /// @param onChange called when there are new rates
  constructor({signal, fail}, onChange) {
    this.topics = this.groups = new Map();
    every(10, signal, async () => {
      const {topics, groups} = await get('metrics/rates', {}, signal);
      this.topics = new Map(topics.map(topic => [topic.topic, topic]));
      this.groups = new Map(groups.map(group => [group.group_id, group]));
      onChange();
    }, fail);
  }
}

export const perSecond = number => number === null || number === undefined ? '–' : `${rate(number)}/s`;

/// The columns of a table for messages in and out.
/// @param figures row => its rates, if they are known
export const rateColumns = figures => [
  {name: 'In', number: true, sort: row => figures(row)?.in_per_second, format: perSecond},
  {name: 'Out', number: true, sort: row => figures(row)?.out_per_second, format: perSecond},
];

/// The words and the colour of each trend, the best first.
const TRENDS = {
  caught_up: ['caught up', ''],
  keeping_up: ['keeping up', 'good'],
  catching_up: ['catching up', 'good'],
  steady: ['not catching up', 'warn'],
  falling_behind: ['falling behind', 'bad'],
};

/// Likewise, the column for the trend.
export const trendColumn = figures => ({
  name: 'Trend', sort: row => -Object.keys(TRENDS).indexOf(figures(row)?.trend), cell: row => trendBadge(figures(row)),
});

export function trendBadge(figures) {
  if (!Object.hasOwn(TRENDS, figures?.trend)) return h('span', {title: 'unknown, or no group has offsets here'}, '–');
  const [text, kind] = TRENDS[figures.trend];
  return badge(figures.trend === 'catching_up' ? `catches up in ${duration(figures.seconds_to_catch_up)}` : text, kind);
}
