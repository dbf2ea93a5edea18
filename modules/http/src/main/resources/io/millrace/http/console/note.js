// Short notes about what was done.

import {div} from './dom.js';

/// Tells for some seconds that something was done.
export function note(text) {
  const element = div('note', text);
  document.getElementById('notes').append(element);
  setTimeout(() => element.remove(), 6000);
}
