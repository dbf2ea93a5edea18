// The dialog of a change that has a dry run: a form, what the change costs, and a confirmation.

import {h, replace, paragraph} from './dom.js';
import {openDialog, field, input} from './dialog.js';
import {valuesOf} from './modal.js';
import {errorBox} from './problem.js';
import {command} from './command.js';

const TYPING_PAUSE_MS = 250;

/// The value of `allow_loss` that accepts nothing.
export const NO_LOSS = 'none';

/// Has the options of `openDialog`, and these instead of `submit`:
/// @param request     (values, mode) => response; `mode` has the parameters `dry_run` and `allow_loss`
/// @param describe    what else the response to a dry run says
/// @param confirmWith a name that the user has to type
export function openPlan({request, describe, confirmWith, content, ...options}) {
  const preview = h('div', {class: 'preview', role: 'status'});
  const fields = h('fieldset', {input: () => schedule(TYPING_PAUSE_MS)}, content);
  const dryRun = async () => request(valuesOf(fields.form), {dry_run: true});
  const explain = plan => [
    options.dangerous && !describe && !plan.costs?.some(cost => cost.loss) && paragraph('No messages are lost.'),
    costLines(plan),
    plan.warnings?.map(text => paragraph(command(text))),
    describe?.(plan),
  ];
  let timer;
  let shown = null;
  const schedule = delayMs => {
    clearTimeout(timer);
    shown = null;
    preview.ariaBusy = true;
    const own = timer = setTimeout(async () => {
      const result = fields.matches(':valid') && await dryRun().catch(problem => problem);
      if (own !== timer) return;
      shown = result instanceof Error ? null : result;
      replace(preview, result instanceof Error ? errorBox(result) : result && explain(result));
      preview.ariaBusy = false;
    }, delayMs);
  };
  openDialog({
    ...options,
    content: [fields, preview, confirmWith && field(`Type ${confirmWith} to confirm`, input('name', {required: true, autofocus: true}))],
    submit: async values => {
      if (confirmWith && values.name !== confirmWith) throw new Error('That is another name.');
      // the user may have been faster than the preview
      const unseen = !shown && !options.dangerous && await dryRun();
      if (unseen?.costs?.some(stopsProducers)) await accept('Stop the producers?', options.action, unseen);
      // the button of a dangerous change accepts what the preview shows; another change asks first
      const consent = options.dangerous ? shown?.consent ?? NO_LOSS : undefined;
      return withConsent(options.action, loss => request(values, {dry_run: false, allow_loss: loss}), consent);
    },
  });
  schedule(0);
}

/// Sends a change, and asks the user for as long as the node finds a loss beyond the consent.
/// @param send consent => response
export async function withConsent(action, send, consent) {
  try {
    return await send(consent);
  } catch (problem) {
    if (!problem.consent) throw problem;
    // the node may find only after some steps that there is no undo; then its answer says what was deleted
    await accept('Accept this loss?', action, problem)
      .catch(declined => Promise.reject(problem.costs.some(cost => cost.kind === 'undo') ? problem : declined));
    return withConsent(action, send, problem.consent);
  }
}

const accept = (title, action, plan) => new Promise((resolve, reject) =>
  openDialog({title, action: `${action} anyway`, dangerous: true, content: costLines(plan), submit: resolve})
    .addEventListener('close', () => reject(new Error('Nothing was changed.'))));

const stopsProducers = cost => cost.kind === 'writes';

const costLines = plan => plan.costs?.map(cost =>
  h('p', {class: (cost.loss || stopsProducers(cost)) && 'problem'}, `${cost.subject}: ${cost.text}`));
