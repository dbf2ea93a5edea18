// JSON in colours. The text stays as it is: it is only divided into text nodes.

import {h} from './dom.js';
import {isJson} from './format.js';

/// The rest of a longer text has no colours, because a browser needs long for so many elements.
const MAX_TOKENS = 5000;

/// The last string may be cut off.
const TOKEN = /("(?:[^"\\]|\\.)*"?)(\s*:)?|(-?\d[\d.eE+-]*)|true|false|null/g;

/// The content of an element for the first `length` characters of a text; in colours if the text is JSON.
export function coloured(text, length = text.length) {
  const shown = text.slice(0, length);
  if (!isJson(text)) return shown;
  const content = document.createDocumentFragment();
  let end = 0;
  for (const match of shown.matchAll(TOKEN)) {
    if (content.childNodes.length >= 2 * MAX_TOKENS) break;
    const [all, string, colon, number] = match;
    const token = string ?? all;
    content.append(shown.slice(end, match.index), h('span', {class: `json-${colon ? 'name' : string ? 'string' : number ? 'number' : 'word'}`}, token));
    end = match.index + token.length;
  }
  content.append(shown.slice(end));
  return content;
}
