// Page of the locks and elections, with their holders and waiters.

import { address } from '../core/api.js';
import { fromText } from '../core/bytes.js';
import { useTick } from '../core/load.js';
import { html } from '../core/preact.js';
import { link } from '../core/route.js';
import { readsAll, useApp } from '../core/session.js';
import { ago, localTime } from '../core/units.js';
import { Table } from '../parts/layout.js';
import { PageLinks, PageSearch, usePage } from '../parts/pages.js';
import { Empty, loaded, Restricted } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Place} from '../core/route.js' */
/** @typedef {{lease: string, revision: number, time?: string, user?: string}} Contender */
/** @typedef {{name: Bytes, queue: Contender[], value?: Bytes, held_since?: {time?: string}}} Lock */

/** @param {Contender} contender */
const who = ({ lease, user }) => html`
  ${user && html`<${Name} of=${fromText(user)} />${' '}`}
  <span class="muted">lease</span>${' '}<a class="name" href=${link('leases', { id: lease })}>${lease}</a>
`;

/** @param {Contender} contender */
const asked = ({ revision, time }) => html`<div class="muted">asked ${time ? ago(time) : `at revision ${revision}`}</div>`;

/** @param {string} time */
const when = (time) => html`<div>${ago(time)}</div><time class="muted" datetime=${time}>${localTime(time)}</time>`;

/** @param {Lock} lock */
const row = ({ name, queue: [holder, ...waiters], value, held_since: since }) => html`
  <tr key=${name}>
    <td class="grow"><a href=${link('keys', { prefix: `${name}/` })}><${Name} of=${name} /></a></td>
    <td class="tight">${value && html`<div><${Name} of=${value} /></div>`}${who(holder)}</td>
    <td class="when">${since?.time ? when(since.time) : html`<div>unknown</div>${asked(holder)}`}</td>
    <td class="tight">
      ${waiters.length === 0
        ? html`<span class="muted">nobody</span>`
        : html`<ol class="queue">${waiters.map((waiter) => html`<li>${who(waiter)}${asked(waiter)}</li>`)}</ol>`}
    </td>
  </tr>
`;

/** Two requests may each find a key of one lock. @param {Lock[]} locks */
const distinct = (locks) => [...new Map(locks.map((lock) => [lock.name, lock])).values()];

/** @param {{place: Place}} props */
export function LocksPage({ place }) {
  const { session, pulse } = useApp();
  const none = readsAll(session) ? 'No locks are held' : 'No locks that you may see';
  useTick(10_000);
  const load = usePage((parameters, after) => address('locks', '', { ...parameters, after }), place, pulse);
  return html`
    <h1>Locks</h1>
    <section class="card">
      <${PageSearch} page="locks" place=${place} title="Search locks by name" />
      ${loaded(load, ({ items, complete, next }) => html`
        ${items.length === 0
          ? html`<${Empty} icon="lock"
              title=${next ? 'No locks on this page' : complete && !place.q && !place.start ? none : 'No locks found'}>
              Locks and elections show up here with their queues.
            <//>`
          : html`<${Table} label="Locks" columns=${['Lock', 'Held by', 'Since', 'Waiting']}>${distinct(items).map(row)}<//>`}
        <${PageLinks} page="locks" place=${place} next=${next} />
        ${!complete && !next && html`<div class="card-foot muted">There may be more locks or waiters than these.</div>`}
        <${Restricted}>Locks on other keys are not shown.<//>
      `)}
    </section>
  `;
}
