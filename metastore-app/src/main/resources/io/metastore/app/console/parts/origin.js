// When and by whom a revision was made, and times in place of revisions. The member parses all times.

import { address, get } from '../core/api.js';
import { fromText, toLenientText } from '../core/bytes.js';
import { useAction, useTick } from '../core/load.js';
import { html } from '../core/preact.js';
import { go, revisionOf } from '../core/route.js';
import { useApp } from '../core/session.js';
import { ago, localTime } from '../core/units.js';
import { submitted } from './layout.js';
import { Failure } from './states.js';
import { Name } from './text.js';

/** @import {Place} from '../core/route.js' */
/** @typedef {{time?: string, user?: string, expired_lease?: string}} Origin */

export const ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Returns the parameters that filter a history. @param {Place} place */
export const filterOf = ({ user, since, until }) => ({ user, since, until, zone: ZONE });

/** @param {Place} place */
export const isFiltered = ({ user, since, until }) => Boolean(user || since || until);

/** The cells When and By of a table. @param {{of: Origin}} props */
export function OriginCells({ of: { time, user, expired_lease: lease } }) {
  useTick(10_000);
  if (!time) return html`<td class="muted">unknown</td><td class="muted">unknown</td>`;
  const nobody = html`<span class="muted">${lease ? `expiry of lease ${lease}` : 'no user'}</span>`;
  return html`
    <td class="when">
      <div>${ago(time)}</div>
      <time class="muted" datetime=${time} title=${time}>${localTime(time)}</time>
    </td>
    <td class="who">${user ? html`<${Name} of=${fromText(user)} />` : nobody}</td>
  `;
}

/** Finds a typed revision or time. @param {string} text @returns {Promise<{revision: number, time?: string}>} */
async function find(text) {
  const revision = revisionOf(text.trim());
  if (revision) return { revision };
  return get(address('revision', '', { at: fromText(text), zone: ZONE })).catch((refusal) => {
    // The member writes times in UTC.
    refusal.message = refusal.message.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, localTime);
    throw refusal;
  });
}

/** Forms above the history of a key or a prefix. @param {{of: Place, place: Place}} props */
export function HistoryTools({ of, place }) {
  const { session } = useApp();
  const { error, run } = useAction();
  const history = { ...of, view: 'history' };
  const browse = submitted(({ at }) =>
    run(() => find(at).then(({ revision, time }) => go('keys', { ...of, at: revision, time }))),
  );
  const compare = submitted((form) =>
    run(async () => {
      const [from, to] = await Promise.all([form.from, form.to || String(session.revision)].map(find));
      go('keys', { ...history, from: from.revision, to: to.revision });
    }),
  );
  const filter = submitted((form) => {
    const [user, since, until] = [form.user, form.since, form.until].map((text) => fromText(text) || undefined);
    go('keys', { ...history, user, since, until });
  });
  /** @param {string} name @param {string} title @param {string} example */
  const condition = (name, title, example) => html`
    <label>${title}<input key=${place[name]} name=${name} placeholder=${example}
      defaultValue=${toLenientText(place[name] ?? '')} /></label>
  `;
  return html`
    <div class="toolbar">
      <form onSubmit=${browse}>
        <label>At<input name="at" required placeholder="revision or time" /></label><button>Browse</button>
      </form>
      <form onSubmit=${compare}>
        <label>From<input name="from" required placeholder="revision or time" /></label>
        <label>To<input name="to" placeholder="now" /></label><button>Compare</button>
      </form>
    </div>
    <div class="toolbar">
      <form onSubmit=${filter}>
        ${condition('user', 'By', 'any user')}${condition('since', 'Since', '10m ago, 14:05')}
        ${condition('until', 'Until', 'now')}<button>Filter</button>
      </form>
      <span class="muted">Times in ${ZONE}</span>
    </div>
    ${error && html`<div class="padded"><${Failure} error=${error} /></div>`}
  `;
}
