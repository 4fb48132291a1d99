// Frame of the console: the session, the navigation, and the page that the address names.

import { dropLogin, dropToken, endToken, get, hasStatus, hasToken, onTokenEnded } from './core/api.js';
import { fromText, label } from './core/bytes.js';
import { dropDrafts, useDrafts } from './core/drafts.js';
import { retry, useLoad, useTick } from './core/load.js';
import { html, render, useEffect, useLayoutEffect, useRef, useState } from './core/preact.js';
import { useFullQuotas } from './core/quotas.js';
import { endVisit, link, useRoute, visitNumber } from './core/route.js';
import { AppContext } from './core/session.js';
import { AccessPage } from './pages/access.js';
import { ClusterPage } from './pages/cluster.js';
import { KeysPage } from './pages/keys.js';
import { LeasesPage } from './pages/leases.js';
import { LocksPage } from './pages/locks.js';
import { LoginPage } from './pages/login.js';
import { QuotasPage } from './pages/quotas.js';
import { TopPage } from './pages/top.js';
import { Dialog, dropForms } from './parts/dialog.js';
import { Drafts } from './parts/drafts.js';
import { Icon } from './parts/icon.js';
import { Empty, Failure } from './parts/states.js';
import { Name } from './parts/text.js';
import { Verdict } from './parts/verdict.js';

/** @import {View} from './core/preact.js' */
/** @import {Session} from './core/session.js' */

const THEME = 'metastore-theme';
const SESSION_MILLIS = 1000;
const SESSION_TIMEOUT_MILLIS = 10_000;
const MESSAGE_MILLIS = 120_000;
const PAGES = [
  { page: 'keys', title: 'Keys', icon: 'key', Page: KeysPage },
  { page: 'cluster', title: 'Cluster', icon: 'cluster', Page: ClusterPage },
  { page: 'top', title: 'Top', icon: 'ranking', Page: TopPage },
  { page: 'leases', title: 'Leases', icon: 'clock', Page: LeasesPage },
  { page: 'locks', title: 'Locks', icon: 'lock', Page: LocksPage },
  { page: 'quotas', title: 'Quotas', icon: 'gauge', Page: QuotasPage },
  { page: 'access', title: 'Access', icon: 'user', Page: AccessPage },
];

function switchTheme() {
  const { dataset } = document.documentElement;
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  dataset.theme = (dataset.theme ?? system) === 'dark' ? 'light' : 'dark';
  if (dataset.theme === system) localStorage.removeItem(THEME);
  else localStorage.setItem(THEME, dataset.theme);
}

/** Removes all data from the page, with the state of its parts. */
function hide() {
  render(null, document.body);
  document.title = 'MetaStore';
}

/** The visit to which the login and the typed text in memory belong. */
let shownVisit = visitNumber();

function show() {
  if (shownVisit !== visitNumber()) [dropLogin, dropDrafts, dropForms].forEach((drop) => drop());
  shownVisit = visitNumber();
  render(html`<${Console} />`, document.body);
}

/** Needs no answer of the member, which may hang. */
function signOut() {
  hide();
  endToken();
  endVisit();
  show();
}

/** Follows a sign-out in another tab. That tab could not ask about this one's typed text, which waits for its user. */
function followSignOut() {
  hide();
  dropToken();
  endVisit();
  shownVisit = visitNumber();
  show();
}

function SignOut() {
  const [asking, setAsking] = useState(false);
  const hasDrafts = useDrafts().length > 0;
  return html`
    <button class="quiet" onClick=${hasDrafts ? () => setAsking(true) : signOut}>Sign out</button>
    ${asking &&
    html`<${Dialog} title="You have unsaved text" danger confirm="Discard it and sign out"
      onConfirm=${async () => signOut()} onClose=${() => setAsking(false)}>
      <p>Signing out leaves nothing of yours in this tab.</p>
    <//>`}
  `;
}

/** @param {{session: Session, page: string, live: boolean}} props */
function Header({ session, page, live }) {
  const item = (/** @type {typeof PAGES[0]} */ each) => html`
    <a href=${link(each.page)} aria-current=${each.page === page ? 'page' : undefined}>
      <${Icon} name=${each.icon} />${each.title}
    </a>
  `;
  return html`
    <header>
      <button class="skip" onClick=${() => document.querySelector('main')?.focus()}>Skip to content</button>
      <a class="brand" href=${link('keys')}><img src="logo.svg" alt="" />MetaStore</a>
      <nav aria-label="Pages">${PAGES.map(item)}</nav>
      <div class="account">
        <${Verdict} revision=${session.revision} live=${live} />
        ${session.user && html`<span class="badge"><${Name} of=${fromText(session.user)} /></span>`}
        ${hasToken()
          ? html`<${SignOut} />`
          : session.authentication && html`<a href=${link('login')}>Change user</a>`}
        <button class="quiet" aria-label="Switch between light and dark" onClick=${switchTheme}>
          <${Icon} name="theme" />
        </button>
      </div>
    </header>
  `;
}

const Missing = () => html`
  <h1>Not found</h1>
  <${Empty} icon="search" title="The console has no such page"><a href=${link('keys')}>Go to the keys</a><//>
`;

/** Reads the session each second. Its revision tells the pages when to read again. */
function useSession() {
  const [logins, setLogins] = useState(0);
  const refused = useRef(false);
  const tick = useTick(SESSION_MILLIS);
  /** @type {{data?: Session, error?: Error, reload: () => void}} */
  const { data, error, reload } = useLoad(
    () => get('../session', AbortSignal.timeout(SESSION_TIMEOUT_MILLIS)),
    [],
    refused.current ? `login ${logins}` : tick,
  );
  refused.current = hasStatus(error, 401) || hasStatus(error, 403);
  useEffect(() => {
    if (!error) retry();
  }, [!error]);
  const signedIn = () => setLogins(logins + 1);
  return { session: data, error, refused: refused.current, reload, signedIn };
}

function Console() {
  const { page, place } = useRoute();
  const { session, error, refused, reload, signedIn } = useSession();
  const [report, setReport] = useState({ changes: 0, message: /** @type {View} */ (null) });
  const { title = 'Not found', Page = Missing } = PAGES.find((each) => each.page === page) ?? {};
  const isSignedOut = !session && visitNumber() > 0 && !hasToken();
  const needsLogin = refused || page === 'login' || isSignedOut;
  const subject = needsLogin ? '' : label(place.key ?? place.prefix ?? '');
  const quotas = useFullQuotas(needsLogin ? undefined : session, report.changes);
  const dismiss = () => setReport((last) => ({ ...last, message: null }));
  const lastUser = useRef('');
  useLayoutEffect(() => {
    dismiss();
    if (!session?.user) return;
    if (lastUser.current && lastUser.current !== session.user) {
      endVisit();
      shownVisit = visitNumber(); // the former user has not signed out, and may come back for the typed text
    }
    lastUser.current = session.user;
  }, [session?.user]);
  useEffect(() => {
    document.title = [subject, needsLogin ? 'Sign in' : title, 'MetaStore'].filter(Boolean).join(' · ');
  }, [subject, title, needsLogin]);
  useEffect(() => {
    const timer = setTimeout(dismiss, MESSAGE_MILLIS);
    return () => clearTimeout(timer);
  }, [report.changes]);

  const login = needsLogin && html`<${LoginPage} error=${error} onDone=${signedIn} />`;
  if (!session) return login || (error && html`<main class="login"><${Failure} error=${error} /></main>`);
  const app = {
    session,
    quotas,
    dismiss,
    changes: report.changes,
    pulse: JSON.stringify([session.revision, session.readable, report.changes, !error]),
    changed(/** @type {View} */ message) {
      setReport((last) => ({ changes: last.changes + 1, message }));
      reload();
    },
  };
  // The page stays behind the login, so that an expired token loses no edit.
  return html`
    <${AppContext.Provider} value=${app}>
      ${login}
      <div class="frame" key=${session.user} hidden=${needsLogin}>
        <${Header} session=${session} page=${page} live=${!error} />
        <main tabindex="-1">
          ${!refused && html`<${Failure} error=${error} />`}
          <${Drafts} page=${page} place=${place} />
          <${Page} place=${place} />
          <div role="status">
            ${report.message &&
            html`<div class="toast">
              <span>${report.message}</span>
              <button class="quiet" onClick=${dismiss}>Dismiss</button>
            </div>`}
          </div>
        </main>
      </div>
    <//>
  `;
}

const theme = localStorage.getItem(THEME);
if (theme) document.documentElement.dataset.theme = theme;
// The button Back brings a page back as it was left, even if the user has signed out on a later page.
addEventListener('pagehide', hide);
addEventListener('pageshow', (event) => event.persisted && show());
onTokenEnded(followSignOut);
show();
