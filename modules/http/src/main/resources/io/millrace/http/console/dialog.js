// Dialogs with a form, and short notes about what was done.

import {h, replace} from './dom.js';
import {command} from './command.js';
import {grantButton} from './right.js';

/// Shows a form. `submit` gets its values by name, and the dialog closes when that succeeds; otherwise the error
/// stays in it. Returns the dialog.
export function openDialog({title, content, action, submit, dangerous = false, closable = true}) {
  const error = h('div', {class: 'error', role: 'alert'});
  const button = h('button', {class: dangerous ? 'dangerous' : 'primary'}, action);
  const form = h('form', {method: 'dialog'},
    h('h2', {id: 'dialog-title'}, title), content, error,
    h('div', {class: 'actions'},
      closable && h('button', {type: 'button', click: () => dialog.close()}, 'Cancel'), button));
  const dialog = h('dialog', {'aria-labelledby': 'dialog-title'}, form);
  form.addEventListener('submit', async event => {
    event.preventDefault();
    button.disabled = true;
    try {
      await submit(Object.fromEntries(new FormData(form)));
      dialog.close();
    } catch (problem) {
      replace(error, problemText(problem));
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

export function field(label, input, hint) {
  return h('label', {class: 'field'}, h('span', null, label), input, hint && h('small', null, hint));
}

export function problemText(problem) {
  return [h('strong', null, problem.message), problem.next && h('p', null, command(problem.next), ' ', grantButton(problem.next))];
}

/// Tells for some seconds that something was done.
export function note(text) {
  const element = h('div', {class: 'note'}, text);
  document.getElementById('notes').append(element);
  setTimeout(() => element.remove(), 6000);
}

/// Offers a text as a file.
export function download(name, type, text) {
  const url = URL.createObjectURL(new Blob([text], {type}));
  h('a', {href: url, download: name.replace(/[^A-Za-z0-9._-]+/g, '_')}).click();
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
