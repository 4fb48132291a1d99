// Page of the quotas of prefixes, each limit beside its use.

import { address, get, post, remove } from '../core/api.js';
import { fromText, label } from '../core/bytes.js';
import { useLoad, useTick } from '../core/load.js';
import { html } from '../core/preact.js';
import { fullness } from '../core/quotas.js';
import { useApp } from '../core/session.js';
import { exactSize, number, size } from '../core/units.js';
import { Change } from '../parts/change.js';
import { Card, Table } from '../parts/layout.js';
import { Empty, loaded } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Quota} from '../core/quotas.js' */
/** @typedef {Record<string, string>} Form */

/** Returns the limits as the form shows them. @param {Quota} [quota] @returns {Form} */
const shown = (quota) => ({ bytes: quota?.bytes_max ? exactSize(quota.bytes_max) : '', keys: `${quota?.keys_max ?? ''}` });

/** Sends only the limits that were changed, because somebody may just have set the other one. */
async function set(/** @type {Bytes} */ prefix, /** @type {Form} */ form, /** @type {Form} */ before) {
  if (!form.bytes.trim() && !form.keys.trim()) throw new Error('A quota needs at least one limit.');
  const limits = ['bytes', 'keys']
    .filter((name) => form[name] !== before[name])
    .map((name) => [name, fromText(form[name].trim()) || 'none']);
  if (limits.length > 0) await post(address('quotas/', prefix), Object.fromEntries(limits));
}

/** @param {{quota?: Quota}} props */
const Limits = ({ quota }) => html`
  <label>Bytes, with the history<input name="bytes" autocomplete="off" placeholder="such as 2GiB"
    defaultValue=${shown(quota).bytes} /></label>
  <label>Keys<input name="keys" autocomplete="off" inputmode="numeric" placeholder="such as 100000"
    defaultValue=${shown(quota).keys} /></label>
  <p class="muted">An empty field means no limit. A limit below the present use refuses puts at once.</p>
`;

/** @param {{used: number, max?: number, show: (amount: number) => string}} props */
function Use({ used, max, show }) {
  if (!max) return html`${show(used)} <span class="muted">(no limit)</span>`;
  const word = fullness(used / max);
  const tone = word && (word === 'full' ? 'critical' : 'warning');
  return html`
    ${show(used)} <span class="muted">of ${show(max)}</span>
    ${tone && html` <span class="badge ${tone}">${word}</span>`}
    <progress class=${tone} aria-hidden="true" max=${max} value=${used}></progress>
  `;
}

/** @param {{quota: Quota, admin: boolean}} props */
function QuotaRow({ quota, admin }) {
  const name = label(quota.prefix);
  return html`
    <tr>
      <td class="prefix">
        <strong><${Name} of=${quota.prefix} /></strong>
        ${!quota.complete && html`<small class="muted block">still counting</small>`}
      </td>
      <td class="tight">
        <${Use} used=${quota.bytes} max=${quota.bytes_max} show=${size} />
        <small class="muted block">${size(quota.history_bytes)} of history</small>
      </td>
      <td class="tight"><${Use} used=${quota.keys} max=${quota.keys_max} show=${number} /></td>
      ${admin &&
      html`<td>
        <div class="actions">
          <${Change} quiet button="Change…" title="Change the quota of ${name}" confirm="Change"
            change=${(/** @type {Form} */ form) => set(quota.prefix, form, shown(quota))}><${Limits} quota=${quota} /><//>
          <${Change} quiet danger button="Remove…" title="Remove the quota of ${name}" confirm="Remove"
            change=${() => remove(address('quotas/', quota.prefix))}>
            <p>The keys stay, and this quota no longer limits them.</p>
          <//>
        </div>
      </td>`}
    </tr>
  `;
}

export function QuotasPage() {
  const { session, pulse } = useApp();
  /** @type {{data?: Quota[], error?: Error, reload: () => void}} */
  const load = useLoad((signal) => get('../quotas', signal), [], `${useTick(2000)} ${pulse}`);
  async function add(/** @type {Form} */ form) {
    const prefix = fromText(form.prefix);
    if (load.data?.some((quota) => quota.prefix === prefix)) throw new Error('This prefix has a quota. Change it in its row.');
    await set(prefix, form, shown());
  }
  const addButton = html`
    <${Change} button="New quota" title="Add a quota" confirm="Add" change=${add}>
      <label>Prefix<input name="prefix" autocomplete="off" required /></label>
      <${Limits} />
    <//>
  `;
  const columns = ['Prefix', 'Bytes', 'Keys', ...(session.admin ? ['Actions'] : [])];
  return html`
    <h1>Quotas</h1>
    <${Card} title="Limits and use" actions=${session.admin && addButton}>
      ${loaded(load, (quotas) =>
        quotas.length === 0
          ? html`<${Empty} icon="gauge" title=${session.admin ? 'No quotas' : 'No quotas on your keys'}>
              A quota limits the bytes and the keys of a prefix.
            <//>`
          : html`
              <${Table} label="Quotas" columns=${columns}>
                ${quotas.map((quota) => html`<${QuotaRow} key=${quota.prefix} quota=${quota} admin=${session.admin} />`)}
              <//>
              <div class="card-foot muted">
                A put that does not fit is refused. Only a compaction frees bytes, also those of deleted keys.
              </div>
            `,
      )}
    <//>
  `;
}
