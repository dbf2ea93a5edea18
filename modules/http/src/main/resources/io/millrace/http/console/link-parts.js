// What the pages about links have in common.

import {h, div, summaryLine, badge} from './dom.js';
import {command} from './command.js';
import {count, duration, plural, words} from './format.js';

const COLOURS = {copying: 'good', forwarding: 'good', promoted: '', writable: '', stopped: 'bad'};

export const linkBadge = state => badge(words(state), COLOURS[state] ?? 'warn');
export const patterns = text => text.split(/[\s,]+/).filter(Boolean);

/// What a check of a link has found.
export const differenceList = ({differences}) => differences && [
  summaryLine(`${plural(differences.length, 'difference')} after the cutover`),
  differences.map(({reason, remedy}) => div('problem', h('strong', null, reason), h('p', null, command(remedy)))),
];

/// Whether a link or a mirror has cut over. It has no lag then.
export const isDetached = ({state}) => state === 'promoted' || state === 'failed_over';

const lag = (field, format) => row => {
  if (isDetached(row)) return '–';
  return row[field] === null ? 'unknown' : format(row[field]);
};
export const lagInMessages = lag('lag_records', count);
export const lagInTime = lag('lag_ms', ms => duration(ms / 1000));

export const STATE_COLUMNS = [
  {name: 'State', field: 'state', format: linkBadge},
  {name: 'Lag', number: true, sort: row => row.lag_records ?? Number.MAX_VALUE, cell: lagInMessages},
  {name: 'Behind', number: true, wide: true, sort: row => row.lag_ms ?? Number.MAX_VALUE, cell: lagInTime},
];
