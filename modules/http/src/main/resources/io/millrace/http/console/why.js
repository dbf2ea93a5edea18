// Why a group is behind or a topic not writable, as `millrace why` says it.

import {h, div, replace, paragraph, button, summaryLine} from './dom.js';
import {get} from './api.js';
import {copyButton} from './command.js';
import {clock} from './format.js';
import {errorBox} from './problem.js';

/// A button that asks, and the place for the answer. It asks only when pressed, since all nodes have work with it.
export function why(question, target, signal) {
  const answer = h('div', {class: 'why', role: 'status'});
  const ask = async () => {
    replace(answer, summaryLine('Asking the nodes…'));
    try {
      const {status, causes, gaps} = await get(target, {}, signal);
      replace(answer, causes.map(causeBox), paragraph(status, ' ', h('small', null, `Checked at ${clock(Date.now())}`)),
        gaps.map(gap => summaryLine(gap)));
    } catch (error) {
      if (!signal.aborted) replace(answer, errorBox(error));
    }
  };
  return {button: button(question, ask), answer, ask};
}

function causeBox({summary, advice, command}) {
  return div('problem', h('strong', null, summary), paragraph(advice),
    command && paragraph(h('code', {class: 'command'}, `bin/${command}`), ' ', copyButton(`bin/${command}`)));
}
