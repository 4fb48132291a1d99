// Page of the users and roles. A user who is no administrator sees the own permissions.

import { get } from '../core/api.js';
import { fromText } from '../core/bytes.js';
import { useLoad, useTick } from '../core/load.js';
import { html } from '../core/preact.js';
import { useApp } from '../core/session.js';
import { Card, Facts } from '../parts/layout.js';
import { loaded, Notice } from '../parts/states.js';
import { Keys, Name } from '../parts/text.js';
import { Roles } from './roles.js';
import { Users } from './users.js';

/** @import {Interval} from '../core/session.js' */

function OwnAccess() {
  const { user, roles, operations, readable, writable } = useApp().session;
  const keys = (/** @type {Interval[]} */ intervals) =>
    intervals.length ? intervals.map((each) => html`<div><${Keys} of=${each} /></div>`) : 'nothing';
  const facts = [
    ['User', html`<${Name} of=${fromText(user)} />`],
    ['Roles', roles.length ? html`<${Name} of=${fromText(roles.join(', '))} />` : 'none'],
    ['May read', keys(readable)],
    ['May write', keys(writable)],
    ['Operations', operations.join(', ') || 'none'],
  ];
  return html`
    <${Card} title="Your permissions">
      <div class="padded"><${Facts} of=${facts} /></div>
      <div class="card-foot muted">Only users with the role root see and change other users.</div>
    <//>
  `;
}

function AllAccess() {
  const read = (/** @type {AbortSignal} */ signal) => Promise.all([get('../users', signal), get('../roles', signal)]);
  const load = useLoad(read, [], `${useTick(5000)} ${useApp().pulse}`);
  return loaded(load, ([users, roles]) => html`<${Users} users=${users} roles=${roles} /><${Roles} roles=${roles} />`);
}

export function AccessPage() {
  const { session } = useApp();
  return html`
    <h1>Users and roles</h1>
    ${!session.authentication &&
    html`<${Notice} tone="warning" title="Authentication is off">
      Everybody who reaches a member may do everything. Add a user root with the role root,
      then run <code>metastore auth enable</code>.
    <//>`}
    <${session.admin ? AllAccess : OwnAccess} />
  `;
}
