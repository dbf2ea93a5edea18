// Builds elements. Texts become text nodes or attributes, never markup.

/// h("a", {href: "#/topics", class: "name"}, "Topics"). Attributes that are functions are event listeners; those that
/// are null, undefined or false are left out. Children may be nested arrays; empty ones are left out.
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  setAttributes(element, attributes);
  add(element, children);
  return element;
}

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
    element.append(child instanceof Node ? child : String(child));
  }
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
