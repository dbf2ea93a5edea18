// A form in a modal window. Pages open it with dialog.js.

import {h, div, replace, button} from './dom.js';

export const valuesOf = form => Object.fromEntries(new FormData(form));

/// Shows a form. `submit` gets its values by name, and the dialog closes when that succeeds; otherwise the error
/// stays in it, as `describe` words it. Returns the dialog.
export function openModal({title, content, action, submit, dangerous = false, closable = true}, describe) {
  const error = h('div', {class: 'error', role: 'alert'});
  const confirm = h('button', {type: 'submit', class: dangerous ? 'dangerous' : 'primary'}, action);
  const form = h('form', {method: 'dialog'},
    h('h2', {id: 'dialog-title'}, title), content, error,
    div('actions',
      closable && button('Cancel', () => dialog.close()), confirm));
  const dialog = h('dialog', {'aria-labelledby': 'dialog-title'}, form);
  form.addEventListener('submit', async event => {
    event.preventDefault();
    confirm.disabled = true;
    try {
      await submit(valuesOf(form));
      dialog.close();
    } catch (problem) {
      replace(error, describe(problem));
    } finally {
      confirm.disabled = false;
    }
  });
  form.addEventListener('input', () => replace(error));
  dialog.addEventListener('close', () => dialog.remove());
  if (!closable) dialog.addEventListener('cancel', event => event.preventDefault());
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
