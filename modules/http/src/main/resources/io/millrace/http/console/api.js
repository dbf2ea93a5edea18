// Requests to the REST API of this node, with the login of this tab.

/// Where the node is for the browser: a proxy may serve it below a path.
const ROOT = new URL('..', import.meta.url).pathname;

/// Another path of the same proxy may lead to another cluster, which must not get this password.
const KEY = 'millrace.login' + ROOT;

const NO_RESPONSE = {detail: 'this node does not respond', next: 'Check that it runs, or open another node.'};

const UNKNOWN_OUTCOME = {
  detail: 'the session expired during this change, which may have been carried out', next: 'Check before you repeat it.',
};

export class Problem extends Error {
  constructor(status, document, location = null) {
    super(document.detail || document.message || document.error || `status ${status}`);
    this.status = status;
    this.location = location;
    this.title = document.title || '';
    this.next = document.next || '';
    this.code = document.code || '';
    this.costs = document.costs;
    this.consent = document.consent;
    this.missingPermission = document.missing_permission || null;
  }
}

let onLoginRequired = () => {};

/// `ask` shows the login, with the reason for it.
export function whenLoginIsRequired(ask) {
  onLoginRequired = ask;
}

/// The name of the user who has logged in; empty without a login.
export function userName() {
  return sessionStorage.getItem(KEY + '.name') || '';
}

export function login(name, password) {
  logout();
  const bytes = new TextEncoder().encode(`${name}:${password}`);
  sessionStorage.setItem(KEY, 'Basic ' + btoa(String.fromCharCode(...bytes)));
  sessionStorage.setItem(KEY + '.name', name);
}

/// Keeps a session from the identity provider.
export function loginWithSession({user, token, ticket}) {
  sessionStorage.setItem(KEY, 'Bearer ' + token);
  sessionStorage.setItem(KEY + '.name', user);
  sessionStorage.setItem(KEY + '.ticket', ticket);
}

/// What renews or ends such a session; null for other logins.
export const sessionTicket = () => sessionStorage.getItem(KEY + '.ticket');

let renewal = null;

/// Requests share a renewal, because a provider may accept a refresh token only once.
function renew() {
  const ticket = sessionTicket();
  renewal ??= sendOnce('POST', '/sso/renew', {body: {ticket}}).then(session => {
    if (ticket === sessionTicket()) loginWithSession(session); // unless the user has logged out meanwhile
  }, problem => {
    if (problem.status === 401 && ticket === sessionTicket()) logout();
    throw problem;
  }).finally(() => { renewal = null; });
  return renewal;
}

export function logout() {
  sessionStorage.removeItem(KEY + '.ticket');
  sessionStorage.removeItem(KEY);
  sessionStorage.removeItem(KEY + '.name');
}

/// path`topics/${name}` escapes the values, so that none can change the path.
export function path(parts, ...values) {
  return parts.reduce((all, part, i) => all + segment(values[i - 1]) + part);
}

/// Browsers resolve "." and ".." even if they are escaped.
function segment(value) {
  const text = String(value);
  if (text === '.' || text === '..' || text === '') throw new Problem(400, {detail: `the name '${text}' is not valid`});
  return encodeURIComponent(text);
}

/// Sends a request to `/api/v1/...`, or to a path of the node that begins with a slash, and returns the JSON of the response.
export async function send(method, target, options) {
  const login = sessionStorage.getItem(KEY);
  try {
    return await sendWithRenewal(method, target, options);
  } catch (problem) {
    if (problem.status === 401) onLoginRequired(login ? problem.message : '');
    throw problem;
  }
}

/// Gives up only after a renewal of its own: a token that another request has fetched meanwhile may have expired too.
async function sendWithRenewal(method, target, options) {
  const login = sessionStorage.getItem(KEY);
  try {
    return await sendOnce(method, target, options);
  } catch (problem) {
    if (problem.status !== 401 || !sessionTicket()) throw problem;
    if (problem.code === 'REQUEST_TIMED_OUT') throw new Problem(504, UNKNOWN_OUTCOME);
    if (login !== sessionStorage.getItem(KEY)) return sendWithRenewal(method, target, options);
    await renew();
    return sendOnce(method, target, options);
  }
}

/// Like `send`, but it neither renews a session nor asks for a login.
export async function sendOnce(method, target, {query, body, signal, type} = {}) {
  // without X-Requested-With, the browser would ask for a password itself
  const headers = {Accept: 'application/json', 'X-Requested-With': 'millrace'};
  const login = sessionStorage.getItem(KEY);
  if (login) headers.Authorization = login;
  if (body !== undefined) headers['Content-Type'] = type || 'application/json';
  const parameters = new URLSearchParams(
    Object.entries(query || {}).filter(([, value]) => value !== '' && value !== null && value !== undefined));
  const url = ROOT + (target.startsWith('/') ? target.slice(1) : 'api/v1/' + target) + (parameters.size ? '?' + parameters : '');
  let response;
  try {
    response = await fetch(url, {
      method, headers, signal, redirect: 'error', cache: 'no-store',
      body: body === undefined || typeof body === 'string' ? body : JSON.stringify(body),
    });
  } catch (error) {
    if (error.name === 'AbortError') throw error;
    throw new Problem(0, NO_RESPONSE);
  }
  const text = await response.text();
  let content;
  try {
    content = text ? JSON.parse(text) : {};
  } catch {
    // the page of a proxy
    if (response.status === 502 || response.status === 504) throw new Problem(0, NO_RESPONSE);
    content = {detail: response.status === 413 ? 'the request is too large for the proxy' : `the response is not JSON (status ${response.status})`};
  }
  if (response.ok) return content;
  throw new Problem(response.status, content, response.headers.get('Location'));
}

export const get = (target, query, signal) => send('GET', target, {query, signal});

/// For what a page can do without: null if the user lacks the permission.
export async function getIfAllowed(target, query, signal) {
  try {
    return await get(target, query, signal);
  } catch (error) {
    if (error.status === 403) return null;
    throw error;
  }
}
