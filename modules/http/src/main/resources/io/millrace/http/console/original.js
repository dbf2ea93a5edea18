// A message that is written again: its bytes, and how a form shows them. A form cannot hold every text, let alone
// every byte. So a part keeps its bytes unless the user has changed what the form shows.

import {get, path} from './api.js';
import {plural} from './format.js';

/// A search responds after a second, even if the object store has not answered yet.
const MAX_SEARCHES = 30;

/// Browsers need seconds for a longer text in a field.
const MAX_EDITED_BYTES = 1 << 20;

/// Reads a message of a list once more, with all its bytes: {key, value, headers}. See `part` for key and value.
export async function readOriginal({topic, partition, offset, timestamp}) {
  const query = {partition, from_offset: offset, max: 1, raw: true, key_as: 'lossless', value_as: 'lossless'};
  let found = await get(path`topics/${topic}/search`, query);
  for (let i = 1; i < MAX_SEARCHES && !found.complete && !found.messages.length; i++) found = await get(path`topics/${topic}/search`, query);
  const [message] = found.messages;
  if (message?.offset !== offset || message.timestamp !== timestamp)
    throw new Error(`The message ${partition}:${offset} cannot be read now. It may have been deleted.`);
  const decoded = found.decoded[`${partition}:${offset}`];
  return {
    key: part(message.keyBase64, decoded?.key, /\p{Cc}/u),
    value: part(message.valueBase64, decoded?.value, /[^\P{Cc}\t\n]/u),
    headers: message.headers.map((header, i) => ({header, line: headerLine(header, i + 1)})),
  };
}

/// {base64, text, hint, hasSchema, lineEnd}; `text` is what a field shows, and `hint` stands in an empty field.
/// @param decoded the JSON of data with a schema
/// @param unfit   matches the characters that the field would change or hide
function part(base64, decoded, unfit) {
  const shown = {base64, text: '', hint: '', hasSchema: decoded !== undefined, lineEnd: '\n'};
  if (base64 === null) return {...shown, hint: 'none'};
  const bytes = toBytes(base64);
  const text = bytes.length > MAX_EDITED_BYTES ? null : decoded ?? toText(bytes);
  if (shown.hasSchema && text !== null) return {...shown, text};
  const lines = text !== null && !/(?<!\r)\n/.test(text) ? text.replaceAll('\r\n', '\n') : text;
  if (lines === null || unfit.test(lines)) return {...shown, hint: `${plural(bytes.length, 'byte')}, kept unless you type here`};
  return {...shown, text: lines, hint: lines ? '' : 'empty', lineEnd: lines === text ? '\n' : '\r\n'};
}

/// A header that a line cannot hold has its number instead of its value.
function headerLine({key, valueBase64}, number) {
  const bytes = valueBase64 === null ? null : toBytes(valueBase64);
  const text = bytes && toText(bytes);
  const fits = each => each !== null && each === each.trim() && !/\p{Cc}/u.test(each);
  const isPlainName = fits(key) && /^[^:]+$/.test(key);
  if (isPlainName && fits(text) && !KEPT_HEADER.test(text)) return `${key}: ${text}`;
  return `${isPlainName ? key : JSON.stringify(key)}: (header ${number}, ${bytes ? plural(bytes.length, 'byte') : 'no value'})`;
}

const KEPT_HEADER = /\(header \d+, [^)]*\)/;

/// The headers for a request, from the lines of the form. An unchanged line stands for its original header.
export function parseHeaders(text, originals) {
  return text.split('\n').filter(line => line.trim()).map(line => {
    const original = originals.find(each => each.line === line);
    if (original) return original.header;
    if (originals.length && KEPT_HEADER.test(line)) throw new Error(`This header can be kept, removed or typed anew, but not changed: ${line}`);
    const colon = line.indexOf(':');
    if (colon < 1) throw new Error(`A header has a name and a value: ${line}`);
    return {key: line.slice(0, colon).trim(), value: line.slice(colon + 1).trim()};
  });
}

export function toBytes(base64) {
  const characters = atob(base64);
  return new Uint8Array(characters.length).map((_, i) => characters.charCodeAt(i));
}

/// Null unless the bytes are UTF-8. A byte-order mark stays.
export function toText(bytes) {
  const text = new TextDecoder('utf-8', {ignoreBOM: true}).decode(bytes);
  const again = new TextEncoder().encode(text);
  return again.length === bytes.length && again.every((byte, i) => byte === bytes[i]) ? text : null;
}
