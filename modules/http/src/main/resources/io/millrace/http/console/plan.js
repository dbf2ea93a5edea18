// The dialog of a change that has a dry run: a form, what the change costs, and a confirmation.

import {h, replace, paragraph} from './dom.js';
import {openDialog, field, input} from './dialog.js';
import {valuesOf} from './modal.js';
import {errorBox} from './problem.js';
import {command} from './command.js';

const TYPING_PAUSE_MS = 250;

/// Has the options of `openDialog`, and these instead of `submit`:
/// @param request     (values, mode) => response; `mode` has the parameter `dry_run`
/// @param describe    what else the response to a dry run says
/// @param confirmWith a name that the user has to type
export function openPlan({request, describe, confirmWith, content, ...options}) {
  const preview = h('div', {class: 'preview', role: 'status'});
  const fields = h('fieldset', {input: () => schedule(TYPING_PAUSE_MS)}, content);
  const dryRun = async () => request(valuesOf(fields.form), {dry_run: true});
  const explain = plan => [
    options.dangerous && !describe && !hasLoss(plan) && paragraph('No messages are lost.'),
    plan.costs?.map(cost => h('p', {class: cost.loss && 'problem'}, `${cost.subject}: ${cost.text}`)),
    plan.warnings?.map(text => paragraph(command(text))),
    describe?.(plan),
  ];
  let timer;
  const schedule = delayMs => {
    clearTimeout(timer);
    preview.ariaBusy = true;
    const own = timer = setTimeout(async () => {
      const shown = fields.matches(':valid') && await dryRun().then(explain, errorBox);
      if (own !== timer) return;
      replace(preview, shown);
      preview.ariaBusy = false;
    }, delayMs);
  };
  openDialog({
    ...options,
    content: [fields, preview, confirmWith && field(`Type ${confirmWith} to confirm`, input('name', {required: true, autofocus: true}))],
    submit: async values => {
      if (confirmWith && values.name !== confirmWith) throw new Error('That is another name.');
      // the user may have been faster than the preview
      const plan = !options.dangerous && await dryRun();
      if (hasLoss(plan)) await new Promise((accept, refuse) =>
        openDialog({title: 'Accept this loss?', action: `${options.action} anyway`, dangerous: true, content: explain(plan), submit: accept})
          .addEventListener('close', () => refuse(new Error('Nothing was changed.'))));
      return request(values, {dry_run: false});
    },
  });
  schedule(0);
}

const hasLoss = plan => plan.costs?.some(cost => cost.loss);
