// Login by password. A client certificate needs no page: the browser presents it.

import { hasStatus, hasToken, logIn } from '../core/api.js';
import { useAction } from '../core/load.js';
import { html, useEffect } from '../core/preact.js';
import { go, link } from '../core/route.js';
import { submitted } from '../parts/layout.js';
import { Failure, Notice } from '../parts/states.js';
import { NoQuorum } from '../parts/verdict.js';

/** @param {{error?: Error, onDone: () => void}} props the error is the refusal of the session */
export function LoginPage({ error, onDone }) {
  const action = useAction();
  useEffect(() => {
    // An open dialog of the hidden page would keep the focus from this form.
    document.querySelectorAll('dialog').forEach((dialog) => dialog.close());
    document.getElementById('user')?.focus();
  }, []);
  const submit = submitted(({ name, password }) =>
    action.run(async () => {
      await logIn(name, password);
      if (location.hash === link('login')) go('keys');
      onDone();
    }),
  );
  const isPlain = location.protocol === 'http:' && !isSecureContext;
  return html`
    <main class="login">
      <form class="card stack padded" onSubmit=${submit}>
        <img src="logo.svg" alt="" />
        <h1>Sign in to MetaStore</h1>
        ${hasStatus(error, 401) && hasToken() && !action.busy &&
        html`<${Notice} title="Your session has ended" />`}
        ${hasStatus(error, 403) &&
        html`<${Notice} tone="warning" title="Your certificate or token names no user of this cluster" />`}
        <${NoQuorum} />
        ${isPlain && html`<${Notice} tone="warning" title="This connection is not encrypted" />`}
        <label>User<input id="user" name="name" autocomplete="username" required /></label>
        <label>Password<input name="password" type="password" autocomplete="current-password" required /></label>
        <${Failure} error=${action.error} />
        <button class="primary" aria-disabled=${action.busy}>Sign in</button>
        <p class="muted">With a client certificate in your browser, you need no password.</p>
      </form>
    </main>
  `;
}
