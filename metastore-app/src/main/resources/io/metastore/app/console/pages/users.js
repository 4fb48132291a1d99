// Users with their roles, for administrators.

import { address, post, remove } from '../core/api.js';
import { decode, encode, fromText, label } from '../core/bytes.js';
import { html } from '../core/preact.js';
import { useApp } from '../core/session.js';
import { Change } from '../parts/change.js';
import { Card, Table } from '../parts/layout.js';
import { Empty } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @typedef {{name: Bytes, roles: string[]}} User */
/** @typedef {Record<string, string>} Form */

/** @param {Bytes[]} roles */
const roleField = (roles) => html`
  <label>Role<select name="role">
    ${roles.map((role) => html`<option value=${encode(role)}>${label(role)}</option>`)}
  </select></label>
`;

/** @param {{user: User, roles: Bytes[]}} props */
function UserRow({ user, roles }) {
  const url = address('users/', user.name);
  const name = label(user.name);
  const held = user.roles.map(fromText);
  // With authentication on, the cluster keeps its administrator.
  const isFixed = useApp().session.authentication && user.name === 'root';
  const revocable = held.filter((role) => !(isFixed && role === 'root'));
  const grantable = roles.filter((role) => !held.includes(role));
  return html`
    <tr>
      <td><strong><${Name} of=${user.name} /></strong></td>
      <td class="grow">
        ${held.map((role) => html`<span class="badge"><${Name} of=${role} /></span> `)}
        ${held.length === 0 && html`<span class="muted">none</span>`}
      </td>
      <td>
        <div class="actions">
          ${grantable.length > 0 &&
          html`<${Change} quiet button="Grant…" title="Grant a role to ${name}" confirm="Grant"
            change=${(/** @type {Form} */ form) => post(url, { grant: decode(form.role) })}>
            ${roleField(grantable)}
          <//>`}
          ${revocable.length > 0 &&
          html`<${Change} quiet button="Revoke…" title="Revoke a role of ${name}" confirm="Revoke"
            change=${(/** @type {Form} */ form) => post(url, { revoke: decode(form.role) })}>
            ${roleField(revocable)}
          <//>`}
          <${Change} quiet button="Password…" title="Set the password of ${name}" confirm="Set password"
            change=${(/** @type {Form} */ form) => post(url, { password: fromText(form.password) })}>
            <label>New password<input name="password" type="password" autocomplete="new-password" required /></label>
          <//>
          ${!isFixed &&
          html`<${Change} quiet danger button="Delete…" title="Delete the user ${name}" confirm="Delete"
            change=${() => remove(url)}><p>Its clients lose their access at once.</p><//>`}
        </div>
      </td>
    </tr>
  `;
}

/** @param {{users: User[], roles: {name: Bytes}[]}} props */
export function Users({ users, roles }) {
  // The role root can be granted without being added.
  const names = [...new Set([...roles.map((role) => role.name), 'root'])];
  const add = html`
    <${Change} button="New user" title="Add a user" confirm="Add"
      change=${(/** @type {Form} */ form) =>
        post('../users', { name: fromText(form.name), password: fromText(form.password) || undefined })}>
      <label>Name<input name="name" autocomplete="off" required /></label>
      <label>Password<input name="password" type="password" autocomplete="new-password" /></label>
      <p class="muted">Without a password, only a client certificate with this name signs in.</p>
    <//>
  `;
  return html`
    <${Card} title="Users" actions=${add}>
      ${users.length === 0
        ? html`<${Empty} icon="user" title="No users" />`
        : html`<${Table} label="Users" columns=${['User', 'Roles', 'Actions']}>
            ${users.map((user) => html`<${UserRow} key=${user.name} user=${user} roles=${names} />`)}
          <//>`}
    <//>
  `;
}
