// Page of the leases, with their time left and their keys.

import { address, get, list, orNull, remove } from '../core/api.js';
import { useLoad, useTick } from '../core/load.js';
import { html, useState } from '../core/preact.js';
import { link } from '../core/route.js';
import { covers, readsAll, useApp } from '../core/session.js';
import { count, duration, number } from '../core/units.js';
import { Dialog } from '../parts/dialog.js';
import { Table } from '../parts/layout.js';
import { Empty, loaded, Restricted } from '../parts/states.js';
import { KeyLink } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Place} from '../core/route.js' */
/** @typedef {{id: string, ttl: number, granted_ttl: number, key_count: number, keys: {key: Bytes}[]}} Lease */

const KEYS_IN_LIST = 3;
const KEYS_OF_ONE = 100;

/** @param {string} id @param {AbortSignal} signal @returns {Promise<Lease[]>} */
async function readOne(id, signal) {
  const lease = await get(address('leases/', id, { keys: true }), signal).catch(orNull);
  return lease ? [{ ...lease, key_count: lease.keys.length }] : [];
}

/**
 * Offers to revoke a lease. A user who is no administrator may not know all its keys, so the lease
 * is read first, which the member refuses then.
 *
 * @param {{lease: Lease}} props
 */
function Revoke({ lease }) {
  const { session, changed } = useApp();
  const [open, setOpen] = useState(false);
  const { data: whole } = useLoad(
    async (signal) => session.admin || (await readOne(lease.id, signal))[0],
    [session.admin, lease.key_count],
  );
  const permitted = whole === true || whole?.keys.every(({ key }) => covers(session.writable, key));
  async function revoke() {
    await remove(address('leases/', lease.id));
    changed(`Revoked the lease ${lease.id}.`);
  }
  return html`
    ${permitted && html`<button class="quiet danger" onClick=${() => setOpen(true)}>Revoke…</button>`}
    ${open &&
    html`<${Dialog} title="Revoke this lease?" danger confirm="Revoke" onConfirm=${revoke} onClose=${() => setOpen(false)}>
      <p>This deletes <strong>${count(lease.key_count, 'key')}</strong>, and releases the locks of the lease.</p>
    <//>`}
  `;
}

/** @param {{place: Place}} props */
export function LeasesPage({ place: { id } }) {
  const { session, pulse } = useApp();
  const none = readsAll(session) ? 'No leases' : 'No leases that you may see';
  /** @param {AbortSignal} signal @returns {Promise<{items: Lease[], complete: boolean}>} */
  const read = async (signal) =>
    id ? { items: await readOne(id, signal), complete: true } : list('../leases?details', signal);
  const load = useLoad(read, [id], `${useTick(2000)} ${pulse}`);
  const row = (/** @type {Lease} */ lease) => {
    const keys = lease.keys.slice(0, id ? KEYS_OF_ONE : KEYS_IN_LIST);
    return html`
      <tr key=${lease.id}>
        <td><a class="name" href=${link('leases', { id: lease.id })}>${lease.id}</a></td>
        <td class="tight">
          ${duration(lease.ttl)} <span class="muted">of ${duration(lease.granted_ttl)}</span>
          <progress aria-hidden="true" max=${lease.granted_ttl} value=${lease.ttl}></progress>
        </td>
        <td class="grow">
          ${keys.map(({ key }) => html`<div><${KeyLink} of=${key} /></div>`)}
          ${lease.key_count === 0 && html`<span class="muted">none</span>`}
          ${lease.key_count > keys.length && html`<span class="muted">and ${number(lease.key_count - keys.length)} more</span>`}
        </td>
        <td><${Revoke} lease=${lease} /></td>
      </tr>
    `;
  };
  return html`
    <h1>Leases</h1>
    <section class="card">
      ${loaded(load, ({ items, complete }) => html`
        ${items.length === 0
          ? html`<${Empty} icon="clock" title=${id ? 'This lease has ended' : complete ? none : 'No leases found'}>
              A lease deletes its keys when its client stops renewing it.
            <//>`
          : html`<${Table} label="Leases" columns=${['Lease', 'Time left', 'Keys', 'Actions']}>${items.map(row)}<//>`}
        ${!complete && html`<div class="card-foot muted">There may be more leases than these.</div>`}
        ${!id && html`<${Restricted}>Other keys and their leases are not shown.<//>`}
      `)}
      ${id && html`<div class="card-foot"><a href=${link('leases')}>All leases</a></div>`}
    </section>
  `;
}
