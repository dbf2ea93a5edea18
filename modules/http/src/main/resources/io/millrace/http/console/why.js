// Why a group is behind or a topic not writable, as `millrace why` says it.

import {h, replace} from './dom.js';
import {get} from './api.js';
import {copyButton} from './command.js';
import {clock} from './format.js';
import {problemText} from './problem.js';

/// A button that asks, and the place for the answer. It asks only when pressed, since all nodes have work with it.
export function why(question, target, signal) {
  const answer = h('div', {class: 'why', role: 'status'});
  const ask = async () => {
    replace(answer, h('p', {class: 'summary'}, 'Asking the nodes…'));
    try {
      const {status, causes, gaps} = await get(target, {}, signal);
      replace(answer, causes.map(causeBox), h('p', null, status, ' ', h('small', null, `Checked at ${clock(Date.now())}`)),
        gaps.map(gap => h('p', {class: 'summary'}, gap)));
    } catch (error) {
      if (!signal.aborted) replace(answer, h('div', {class: 'error'}, problemText(error)));
    }
  };
  return {button: h('button', {click: ask}, question), answer, ask};
}

function causeBox({summary, advice, command}) {
  return h('div', {class: 'problem'}, h('strong', null, summary), h('p', null, advice),
    command && h('p', null, h('code', {class: 'command'}, `bin/${command}`), ' ', copyButton(`bin/${command}`)));
}
