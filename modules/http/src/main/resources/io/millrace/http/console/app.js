// The frame of the console: pages by address, the login, and the banner with what is wrong.

import {h, div, replace, every, button, anchor} from './dom.js';
import {get, login, logout, sessionTicket, userName, whenLoginIsRequired} from './api.js';
import {openDialog, field, input} from './dialog.js';
import {problemText} from './problem.js';
import {showProblems} from './banner.js';
import {finishSignOn, signOnButton, signOut} from './sso.js';

const PAGES = {
  '': () => import('./overview.js'),
  topics: () => import('./topics.js'),
  topic: () => import('./topic.js'),
  queues: () => import('./queues.js'),
  queue: () => import('./queue.js'),
  groups: () => import('./groups.js'),
  group: () => import('./group.js'),
  clients: () => import('./clients.js'),
  nodes: () => import('./nodes.js'),
  node: () => import('./node.js'),
  storage: () => import('./storage.js'),
  links: () => import('./links.js'),
  link: () => import('./link.js'),
  schemas: () => import('./schemas.js'),
  schema: () => import('./schema.js'),
  transactions: () => import('./transactions.js'),
  users: () => import('./users.js'),
  quotas: () => import('./quotas.js'),
};

const main = document.getElementById('main');
let current = new AbortController();
let shown = '';
let loginDialog = null;

/// The parts of an address such as `#/topics/orders/messages?text=late`.
function address() {
  const [path, query = ''] = location.hash.replace(/^#\/?/, '').split('?', 2);
  let parts = [];
  try {
    parts = path.split('/').filter(Boolean).map(decodeURIComponent);
  } catch {
    // an address that somebody has mistyped
  }
  return {parts, query: new URLSearchParams(query)};
}

async function show() {
  const {parts, query} = address();
  const kind = parts.length > 1 && /^(topic|queue|group|link|schema|node)s$/.test(parts[0]) ? parts[0].slice(0, -1) : parts[0] || '';
  const page = parts.slice(0, 2).join('/');
  const isSamePage = page === shown;
  shown = page;
  for (const dialog of document.querySelectorAll('dialog[open]')) if (dialog !== loginDialog) dialog.close();
  current.abort();
  current = new AbortController();
  const {signal} = current;
  for (const link of document.querySelectorAll('nav a')) {
    const isCurrent = link.getAttribute('href') === '#/' + (parts[0] || '');
    if (isCurrent) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
  document.title = [parts[1], parts[0] && parts[0][0].toUpperCase() + parts[0].slice(1), 'Millrace'].filter(Boolean).join(' · ');
  const load = PAGES[kind];
  if (!load) {
    main.replaceChildren(h('h1', null, 'There is no such page'), h('p', null, anchor('#/', 'To the overview')));
    return;
  }
  const container = div('page');
  const fail = errorsOf(container);
  try {
    const module = await load();
    if (signal.aborted) return;
    main.replaceChildren(container);
    if (!isSamePage) {
      scrollTo(0, 0);
      if (document.activeElement === document.body) main.focus({preventScroll: true});
    }
    await module.show(container, {parts, query, signal, fail});
  } catch (error) {
    if (!signal.aborted) fail(error);
  }
}

/// Shows why a page has no new data, above what it has, until everything that has failed works again. See `every`.
function errorsOf(container) {
  const errors = new Map();
  const place = h('div', {class: 'error', role: 'alert'});
  return (error, key) => {
    if (error) errors.set(key, error);
    else errors.delete(key);
    if (!errors.size) {
      place.remove();
      return;
    }
    if (!container.isConnected) main.replaceChildren(container);
    if (!place.isConnected) container.prepend(place);
    replace(place, problemText([...errors.values()].at(-1)));
  };
}

/// `closable` if the pages can be used without a login, too.
function askForLogin(reason, closable = false) {
  if (loginDialog && loginDialog.open) return;
  loginDialog = openDialog({
    title: 'Log in',
    action: 'Log in',
    closable,
    content: [
      reason && h('p', null, reason),
      signOnButton(),
      field('Name', input('name', {autocomplete: 'username', required: true, autofocus: true})),
      field('Password', input('password', {type: 'password', autocomplete: 'current-password'})),
    ],
    submit: async ({name, password}) => {
      login(name, password);
      try {
        await get('consumer-groups', {max: 1});
      } catch (problem) {
        if (problem.status === 401) {
          logout();
          throw new Error(problem.message, {cause: problem});
        }
      }
      start();
    },
  });
}

/// `hasLogins`: whether users log in at this node, although this tab need not.
function showSession(hasLogins = false) {
  const name = userName();
  const session = document.getElementById('session');
  if (!name) {
    replace(session, hasLogins && button('Log in', () => askForLogin('', true)));
    return;
  }
  replace(session, [
    h('span', null, name),
    button('Log out', leave),
  ]);
}

let cluster = new AbortController();

function leave() {
  current.abort();
  cluster.abort();
  main.replaceChildren();
  const ticket = sessionTicket();
  signOut(ticket).catch(problem => {
    // without a response, nothing shows that the logout is recorded
    if (problem.title === 'logout not recorded' || !problem.title) offerToRepeatLogout(ticket, problem);
    else askForLogin(`You are logged out here, but not at the identity provider: ${problem.message}`);
  });
  showSession();
}

function offerToRepeatLogout(ticket, {message, location: page}) {
  openDialog({
    title: 'The logout is not complete',
    action: 'Try again',
    closable: false,
    content: [
      h('p', null, `You are logged out in this tab, but ${message}.`),
      button('Continue anyway', () => page ? location.assign(page) : location.reload()),
    ],
    submit: () => signOut(ticket),
  });
}

/// Keeps the banner up to date.
function watchCluster() {
  cluster.abort();
  cluster = new AbortController();
  const {signal} = cluster;
  every(10, signal, async () => {
    const {problems, has_logins: hasLogins} = await get('cluster', {}, signal);
    if (hasLogins && !document.querySelector('#session button')) showSession(true);
    showProblems(problems || []);
  }, error => {
    if (!error) return;
    if (error.status === 0) showProblems([{kind: 'node', summary: error.message, detail: error.message, next: error.next}]);
    else if (error.status !== 401) showProblems([]);
  });
}

function start() {
  showSession();
  show();
  watchCluster();
}

whenLoginIsRequired(askForLogin);
addEventListener('hashchange', show);
addEventListener('fixed', watchCluster);
document.querySelector('.skip').addEventListener('click', event => {
  event.preventDefault(); // its address is no page
  main.focus();
});
addEventListener('keydown', event => {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey) return;
  if (/^(INPUT|TEXTAREA|SELECT)$/.test(document.activeElement.tagName) || document.querySelector('dialog[open]')) return;
  const search = main.querySelector('input[type=search]');
  if (!search) return;
  event.preventDefault();
  search.focus();
});
finishSignOn().catch(problem => askForLogin(problem.message, true)).then(start);
