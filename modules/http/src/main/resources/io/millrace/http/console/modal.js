// A form in a modal window. Pages open it with dialog.js.

import {h, replace} from './dom.js';

/// Shows a form. `submit` gets its values by name, and the dialog closes when that succeeds; otherwise the error
/// stays in it, as `describe` words it. Returns the dialog.
export function openModal({title, content, action, submit, dangerous = false, closable = true}, describe) {
  const error = h('div', {class: 'error', role: 'alert'});
  const button = h('button', {type: 'submit', class: dangerous ? 'dangerous' : 'primary'}, action);
  const form = h('form', {method: 'dialog'},
    h('h2', {id: 'dialog-title'}, title), content, error,
    h('div', {class: 'actions'},
      closable && h('button', {click: () => dialog.close()}, 'Cancel'), button));
  const dialog = h('dialog', {'aria-labelledby': 'dialog-title'}, form);
  form.addEventListener('submit', async event => {
    event.preventDefault();
    button.disabled = true;
    try {
      await submit(Object.fromEntries(new FormData(form)));
      dialog.close();
    } catch (problem) {
      replace(error, describe(problem));
    } finally {
      button.disabled = false;
    }
  });
  dialog.addEventListener('close', () => dialog.remove());
  if (!closable) dialog.addEventListener('cancel', event => event.preventDefault());
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
