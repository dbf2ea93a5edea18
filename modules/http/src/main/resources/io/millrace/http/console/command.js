// Commands in texts, with a button that copies them.

import {h, button} from './dom.js';
import {note} from './note.js';

/// A text in which everything from `millrace ...` on is a command, or in which commands are in backticks.
export function command(text) {
  if (text?.includes('`millrace ')) return text.split(/`(millrace [^`]*)`?/).map(command);
  const start = (text || '').search(/\bmillrace [a-z]/);
  if (start < 0) return text;
  const line = 'bin/' + text.slice(start);
  return [text.slice(0, start), h('code', {class: 'command'}, line), ' ', copyButton(line)];
}

export function copyButton(text, name = 'Copy') {
  return button(name, () => copy(text), 'small');
}

async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    note('Copied');
  } catch {
    // browsers allow that only for encrypted and local pages
    const area = h('textarea', {class: 'hidden-copy'});
    area.value = text;
    (document.querySelector('dialog[open]') || document.body).append(area);
    area.select();
    note(document.execCommand('copy') ? 'Copied' : 'The browser does not allow copying');
    area.remove();
  }
}
