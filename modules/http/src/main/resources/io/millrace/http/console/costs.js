// What a change costs, as the dry run of its request says.

import {h, replace} from './dom.js';
import {problemText} from './problem.js';

/// A paragraph for each cost. The API has the losses first.
export function costList(costs) {
  return costs.map(cost => h('p', {class: cost.loss ? 'problem' : 'cost'}, `${cost.subject}: ${cost.text}`));
}

/// An element that shows the costs of a dry run when it has ended.
export function costPreview(dryRun) {
  const preview = h('div', {class: 'costs', role: 'status'}, 'Counting what this costs…');
  dryRun.then(
    ({costs}) => replace(preview, !costs.some(cost => cost.loss) && h('p', null, 'No messages are lost.'), costList(costs)),
    problem => replace(preview, h('p', null, 'What this costs is unknown.'), problemText(problem)));
  return preview;
}
