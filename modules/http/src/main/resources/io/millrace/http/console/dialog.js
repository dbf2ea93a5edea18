// Dialogs with a form, and downloads.

import {h} from './dom.js';
import {openModal} from './modal.js';
import {problemText} from './problem.js';
import {note} from './note.js';

/// Shows a form; see `openModal`. Returns the dialog.
/// @param done the note after a success, or a function of the result of `submit` that returns it
/// @param next the address of the page that follows, or a function of that result
export function openDialog({submit, done, next, ...options}) {
  return openModal({...options, submit: async values => {
    const result = await submit(values);
    if (done) note(typeof done === 'string' ? done : done(result));
    if (typeof next === 'string') location.hash = next;
    else await next?.(result);
  }}, problemText);
}

/// The options of a dialog that deletes something.
export const deletion = name => ({title: `Delete ${name}?`, action: 'Delete', dangerous: true, done: `Deleted ${name}`});

export function field(label, control, hint) {
  return h('label', {class: 'field'}, h('span', null, label), control, hint && h('small', null, hint));
}

/// Offers a text as a file.
export function download(name, type, text) {
  const url = URL.createObjectURL(new Blob([text], {type}));
  h('a', {href: url, download: name.replace(/[^A-Za-z0-9._-]+/g, '_')}).click();
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}

export const input = (name, attributes) => h('input', {name, autocomplete: 'off', spellcheck: 'false', ...attributes});
export const numberInput = (name, attributes) => input(name, {type: 'number', ...attributes});
export const nameField = () => field('Name', input('name', {required: true, maxlength: 249, autofocus: true}), 'Letters, digits, dots, - and _');
export const checkbox = (name, text, checked) => h('label', null, input(name, {type: 'checkbox', checked}), ' ', text);

/// `choices` are values, or pairs of value and text.
export const select = (name, choices, chosen) => h('select', {name}, choices.map(choice => {
  const [value, text = value] = [choice].flat();
  return h('option', {value, selected: value === chosen}, text);
}));
