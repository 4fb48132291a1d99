// Page of the leases, with their time left and their keys.

import { address, get, orNull, remove } from '../core/api.js';
import { useLoad, useTick } from '../core/load.js';
import { html, useState } from '../core/preact.js';
import { link } from '../core/route.js';
import { covers, readsAll, useApp } from '../core/session.js';
import { count, duration, number } from '../core/units.js';
import { Dialog } from '../parts/dialog.js';
import { Table } from '../parts/layout.js';
import { PageLinks, PageSearch, usePage } from '../parts/pages.js';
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

/** @param {Lease} lease @param {number} keysMax */
function row(lease, keysMax) {
  const keys = lease.keys.slice(0, keysMax);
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
}

/** @param {{leases: Lease[], keysMax: number, none: string}} props */
const Leases = ({ leases, keysMax, none }) =>
  leases.length === 0
    ? html`<${Empty} icon="clock" title=${none}>A lease deletes its keys when its client stops renewing it.<//>`
    : html`<${Table} label="Leases" columns=${['Lease', 'Time left', 'Keys', 'Actions']}>
        ${leases.map((lease) => row(lease, keysMax))}
      <//>`;

/** @param {{id: string, pulse: string}} props */
const OneLease = ({ id, pulse }) => html`
  ${loaded(
    useLoad((signal) => readOne(id, signal), [id], pulse),
    (leases) => html`<${Leases} leases=${leases} keysMax=${KEYS_OF_ONE} none="This lease has ended" />`,
  )}
  <div class="card-foot"><a href=${link('leases')}>All leases</a></div>
`;

/** @param {{place: Place, pulse: string}} props */
function AllLeases({ place, pulse }) {
  const none = readsAll(useApp().session) ? 'No leases' : 'No leases that you may see';
  const load = usePage((parameters, from = '1') => address('leases', '', { ...parameters, from }), place, pulse);
  return html`
    <${PageSearch} page="leases" place=${place} title="Search leases by id or key" />
    ${loaded(load, ({ items, complete, next }) => html`
      <${Leases} leases=${items} keysMax=${KEYS_IN_LIST}
        none=${next ? 'No leases on this page' : complete && !place.q && !place.start ? none : 'No leases found'} />
      <${PageLinks} page="leases" place=${place} next=${next} />
      ${!complete && !next && html`<div class="card-foot muted">There may be more leases than these.</div>`}
      <${Restricted}>Other keys and their leases are not shown.<//>
    `)}
  `;
}

/** @param {{place: Place}} props */
export function LeasesPage({ place }) {
  const pulse = `${useTick(2000)} ${useApp().pulse}`;
  return html`
    <h1>Leases</h1>
    <section class="card"><${place.id ? OneLease : AllLeases} id=${place.id} place=${place} pulse=${pulse} /></section>
  `;
}
