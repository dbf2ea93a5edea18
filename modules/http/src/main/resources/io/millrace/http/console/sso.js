// Single sign-on: the way to the identity provider and back.
import {h, replace} from './dom.js';
import {loginWithSession, logout, sendOnce} from './api.js';
import {problemText} from './problem.js';

const ATTEMPT = 'millrace.attempt' + location.pathname;

/// A part of the login dialog, which stays empty if the node has no single sign-on.
export function signOnButton() {
  const place = h('div');
  const error = h('div', {class: 'error', role: 'alert'});
  const fail = problem => replace(error, problemText(problem));
  const button = h('button', {class: 'primary', click: () => start().catch(fail)}, 'Log in with single sign-on');
  sendOnce('GET', '/sso/status').then(() => place.append(button, error, h('p', null, 'Or with a password:')), problem => {
    if (problem.status !== 404) replace(place, problemText(problem));
  });
  return place;
}

async function start() {
  const {url, ticket} = await sendOnce('POST', '/sso/start');
  sessionStorage.setItem(ATTEMPT, JSON.stringify({ticket, page: location.hash}));
  location.assign(url);
}

/// Completes the login if the provider has just sent the browser back.
export async function finishSignOn() {
  const query = location.search.slice(1);
  if (!new URLSearchParams(query).has('state')) return;
  const {ticket = '', page = ''} = JSON.parse(sessionStorage.getItem(ATTEMPT)) || {};
  sessionStorage.removeItem(ATTEMPT);
  history.replaceState(null, '', location.pathname + page);
  loginWithSession(await sendOnce('POST', '/sso/finish', {body: {ticket, query}}));
}

/// Logs out of this tab, and then at the provider if the login is from there.
/// After a failure, it can be repeated with the same `ticket`.
export async function signOut(ticket) {
  logout();
  if (ticket) location.assign((await sendOnce('POST', '/sso/logout', {body: {ticket}})).url);
  else location.reload();
}
