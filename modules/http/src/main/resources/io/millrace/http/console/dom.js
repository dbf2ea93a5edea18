// Builds elements. Texts become text nodes or attributes, never markup.

/// h("a", {href: "#/topics", class: "name"}, "Topics"). Attributes that are functions are event listeners; those that
/// are null, undefined or false are left out. Children may be nested arrays; empty ones are left out.
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  if (tag === 'button') element.type = 'button'; // submits no form unless it says so
  setAttributes(element, attributes);
  add(element, children);
  return element;
}

export const div = (kind, ...children) => h('div', {class: kind}, children);
export const paragraph = (...children) => h('p', null, children);
export const button = (text, click, kind) => h('button', {class: kind, click}, text);
export const anchor = (href, text) => h('a', {href}, text);
export const summaryLine = (...children) => h('p', {class: 'summary'}, children);

/// `kind` is good, warn, bad or nothing.
export const badge = (text, kind = '') => h('span', {class: `badge ${kind}`}, text);

/// An entry of a `dl`, and a figure among `tiles`.
export const term = (name, value) => [h('dt', null, name), h('dd', null, value)];
export const tile = (name, value) => h('div', null, term(name, value));

/// The heading of a page, with what is beside it.
export const heading = (text, ...beside) => div('title', h('h1', null, text), beside);

const SVG = 'http://www.w3.org/2000/svg';

export function svg(tag, attributes, ...children) {
  const element = document.createElementNS(SVG, tag);
  setAttributes(element, attributes);
  add(element, children);
  return element;
}

function setAttributes(element, attributes) {
  for (const [name, value] of Object.entries(attributes || {})) {
    if (value === null || value === undefined || value === false) continue;
    if (typeof value === 'function') element.addEventListener(name, value);
    else element.setAttribute(name, value === true ? '' : value);
  }
}

function add(element, children) {
  for (const child of children.flat(Infinity)) {
    if (child === null || child === undefined || child === false || child === '') continue;
    if (child instanceof Node) element.append(child);
    else if (WITH_NAMES.has(element.localName)) element.append(...withBreaks(String(child)));
    else element.append(String(child));
  }
}

/// The elements that may have the name of a topic, a group or a setting in their text.
const WITH_NAMES = new Set(['a', 'code', 'dd', 'div', 'dt', 'h1', 'h2', 'p', 'small', 'strong', 'td']);

/// Longer texts are data, and would become too many elements.
const MAX_TEXT_WITH_BREAKS = 2000;

/// After the punctuation within a name, and between the words of a long name in camel case.
// A unit such as KiB/s stays whole.
const BETWEEN_WORDS = /(?<=\w\w[._/,=:])(?=[a-zA-Z])(?!s\b)|(?<=[a-zA-Z]{7}[a-z])(?=[A-Z][a-z])/;

/// Browsers take `shop.order_lines` for one word. This lets them begin a new line between its parts.
function withBreaks(text) {
  if (text.length > MAX_TEXT_WITH_BREAKS) return [text];
  return text.split(BETWEEN_WORDS).flatMap((part, i) => i ? [document.createElement('wbr'), part] : part);
}

/// Shows other content, but keeps what is there if it looks the same, so that focus and selection stay.
export function replace(container, ...children) {
  const next = h('div', null, children);
  const old = [...container.childNodes];
  const fresh = [...next.childNodes];
  if (old.length === fresh.length && old.every((node, i) => node.isEqualNode(fresh[i]))) return;
  container.replaceChildren(...fresh);
}

/// Asks again each `seconds` while the page is visible, until `signal` aborts. If a refresh fails, the next one comes
/// as usual, and `onError` gets the error and a key for this kind of refresh; when one succeeds again, null and the key.
export function every(seconds, signal, refresh, onError) {
  let timer;
  let hasFailed = false;
  const run = async () => {
    clearTimeout(timer);
    if (signal.aborted) return;
    try {
      if (!document.hidden) {
        await refresh();
        if (hasFailed && !signal.aborted) onError(null, run);
        hasFailed = false;
      }
    } catch (error) {
      hasFailed = true;
      if (!signal.aborted) onError(error, run);
    }
    if (!signal.aborted) timer = setTimeout(run, seconds * 1000);
  };
  const onVisible = () => document.hidden || run();
  document.addEventListener('visibilitychange', onVisible, {signal});
  signal.addEventListener('abort', () => clearTimeout(timer));
  return run();
}
