// Roles with their permissions, for administrators.

import { address, post, remove } from '../core/api.js';
import { fromText, label } from '../core/bytes.js';
import { html } from '../core/preact.js';
import { useApp } from '../core/session.js';
import { Change } from '../parts/change.js';
import { Card, Table } from '../parts/layout.js';
import { Empty } from '../parts/states.js';
import { Keys, Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @typedef {{access: string, key: Bytes, range_end: Bytes}} Permission */
/** @typedef {{name: Bytes, permissions: Permission[], operations: string[]}} Role */
/** @typedef {Record<string, string>} Form */

/** @type {Record<string, string>} */
const ACCESS = { read: 'read', readwrite: 'read and write', write: 'write' };
const SCOPES = { prefix: 'All keys that begin with it', key: 'Only this key', all: 'All keys of the store' };

/** What each operation gives its users. @type {Record<string, string>} */
const OPERATIONS = {
  snapshot: 'Save snapshots, which have all keys and values, and the hashes of all passwords.',
  top: 'See the users and addresses of all clients, and the names of their keys.',
  compact: 'Discard the history of all keys.',
  defragment: 'Rewrite the files of a member, which takes much of its disk’s time.',
  hash: 'Read checksums of all keys, which can reveal short values.',
};

/** @param {{role: Role, operation: string}} props */
const Allowed = ({ role, operation }) => html`
  <div class="actions">
    <span class="badge">operation</span><span>${operation}</span>
    <${Change} quiet button="Disallow…" title="Take an operation from ${label(role.name)}" confirm="Disallow"
      change=${() => post(address('roles/', role.name), { disallow: operation })}>
      <p>The role loses the operation ${operation} at once.</p>
    <//>
  </div>
`;

/** @param {{role: Role}} props */
const Allow = ({ role }) => html`
  <${Change} quiet button="Allow…" title="Allow an operation to ${label(role.name)}" confirm="Allow"
    change=${(/** @type {Form} */ form) => post(address('roles/', role.name), { allow: form.operation })}>
    ${Object.entries(OPERATIONS).map(([value, text]) => html`
      <label class="check">
        <input name="operation" type="radio" value=${value} required /><span><strong>${value}</strong>: ${text}</span>
      </label>
    `)}
  <//>
`;

/** @param {{role: Role, permission: Permission}} props */
function Granted({ role, permission: { access, key, range_end: rangeEnd } }) {
  // As in etcd, no end stands for one key, and a zero byte for no end.
  const end = rangeEnd === '' ? `${key}\0` : rangeEnd.replace(/^\0$/, '');
  const keys = html`<${Keys} of=${{ key, end }} />`;
  return html`
    <div class="actions">
      <span class="badge">${ACCESS[access] ?? access}</span><span>${keys}</span>
      <${Change} quiet button="Revoke…" title="Revoke a permission of ${label(role.name)}" confirm="Revoke"
        change=${() => post(address('roles/', role.name), { access: 'none', key, range_end: rangeEnd })}>
        <p>The role loses its permission for ${keys}.</p>
      <//>
    </div>
  `;
}

/** @param {{role: Role}} props */
function RoleRow({ role }) {
  const url = address('roles/', role.name);
  const name = label(role.name);
  const isRoot = role.name === 'root';
  const { authentication } = useApp().session;
  async function grant(/** @type {Form} */ { access, key, scope }) {
    const all = scope === 'all';
    if (all && key) throw new Error('Leave the key empty to permit all keys of the store.');
    if (!all && !key) throw new Error(`Type a key, or choose “${SCOPES.all}”.`);
    await post(url, { access, key: fromText(key), prefix: scope !== 'key', all });
  }
  return html`
    <tr>
      <td><strong><${Name} of=${role.name} /></strong></td>
      <td class="grow">
        ${isRoot
          ? 'everything'
          : role.permissions.map((each) => html`
              <${Granted} key=${JSON.stringify(each)} role=${role} permission=${each} />
            `)}
        ${role.operations.map((each) => html`<${Allowed} key=${each} role=${role} operation=${each} />`)}
        ${!isRoot && role.permissions.length + role.operations.length === 0 && html`<span class="muted">none</span>`}
      </td>
      <td>
        <div class="actions">
          ${!isRoot &&
          html`<${Change} quiet button="Permit…" title="Add a permission to ${name}" confirm="Permit" change=${grant}>
            <label>Key<input name="key" autocomplete="off" /></label>
            ${Object.entries(SCOPES).map(([value, text]) => html`
              <label class="check">
                <input name="scope" type="radio" value=${value} defaultChecked=${value === 'prefix'} />${text}
              </label>
            `)}
            <label>Access<select name="access">
              ${Object.entries(ACCESS).map(([value, text]) => html`<option value=${value}>${text}</option>`)}
            </select></label>
          <//>`}
          ${!isRoot && html`<${Allow} role=${role} />`}
          ${!(isRoot && authentication) &&
          html`<${Change} quiet danger button="Delete…" title="Delete the role ${name}" confirm="Delete"
            change=${() => remove(url)}><p>All its users lose its permissions at once.</p><//>`}
        </div>
      </td>
    </tr>
  `;
}

/** @param {{roles: Role[]}} props */
export function Roles({ roles }) {
  const add = html`
    <${Change} button="New role" title="Add a role" confirm="Add"
      change=${(/** @type {Form} */ form) => post('../roles', { name: fromText(form.name) })}>
      <label>Name<input name="name" autocomplete="off" required /></label>
    <//>
  `;
  return html`
    <${Card} title="Roles" actions=${add}>
      ${roles.length === 0
        ? html`<${Empty} icon="key" title="No roles">A role permits its users to read or write keys.<//>`
        : html`<${Table} label="Roles" columns=${['Role', 'Permissions', 'Actions']}>
            ${roles.map((role) => html`<${RoleRow} key=${role.name} role=${role} />`)}
          <//>`}
    <//>
  `;
}
