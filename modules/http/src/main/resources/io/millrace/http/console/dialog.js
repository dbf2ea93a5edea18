// Dialogs with a form, and downloads.

import {h} from './dom.js';
import {openModal} from './modal.js';
import {problemText} from './problem.js';

/// Shows a form; see `openModal`. Returns the dialog.
export function openDialog(options) {
  return openModal(options, problemText);
}

export function field(label, input, hint) {
  return h('label', {class: 'field'}, h('span', null, label), input, hint && h('small', null, hint));
}

/// Offers a text as a file.
export function download(name, type, text) {
  const url = URL.createObjectURL(new Blob([text], {type}));
  h('a', {href: url, download: name.replace(/[^A-Za-z0-9._-]+/g, '_')}).click();
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}

/// `options` are pairs of value and text.
export const select = (name, options) => h('select', {name}, options.map(([value, text]) => h('option', {value}, text)));
