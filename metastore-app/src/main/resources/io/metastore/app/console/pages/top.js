// Page of the busiest callers and prefixes of the cluster, and of who watches what.

import { get } from '../core/api.js';
import { fromText } from '../core/bytes.js';
import { useLoad, useTick } from '../core/load.js';
import { html, useState } from '../core/preact.js';
import { link } from '../core/route.js';
import { useApp } from '../core/session.js';
import { number, short, size } from '../core/units.js';
import { Card, Table, Tabs } from '../parts/layout.js';
import { Empty, loaded, Notice } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {View} from '../core/preact.js' */
/** @typedef {'requests' | 'bytes' | 'millis'} Measure */
/** @typedef {{address: string, user: string, program: string, members: string[]}} Caller */
/** @typedef {Caller & Record<Measure, number> & {call: string, key?: Bytes, watches: number}} Row */
/** @typedef {Record<'users' | 'callers' | 'hosts' | 'prefixes' | 'watches', Row[]>} Lists */
/** @typedef {Lists & {total: Row, missing: {member: string, reason: string}[]}} Report */

const REFRESH_MILLIS = 2000;
const SHOWN = 10;
const COSTS = ['#Requests/s', '#Bytes/s', '#ms/s'];
/** @type {{title: string, by?: string, measure?: Measure}[]} */
const ORDERS = [
  { title: 'Overall' },
  { title: 'Requests', by: 'requests', measure: 'requests' },
  { title: 'Bytes', by: 'bytes', measure: 'bytes' },
  { title: 'Time', by: 'time', measure: 'millis' },
];
/** What the console and the command line ask besides etcd's calls. @type {Record<string, string>} */
const REPORTS = {
  Caller: 'Check of the session',
  Cluster: 'State of the cluster',
  Traffic: 'Busiest clients',
  Origins: 'Authors of changes',
  RevisionAt: 'Revision at a time',
  KeySizes: 'Sizes of keys',
  SignOut: 'Sign-out',
  List: 'List of quotas',
};

/** @param {string} text */
const name = (text) => text && html`<${Name} of=${fromText(text)} />`;

/** @param {Bytes} key */
const keys = (key) => (key ? html`<${Name} of=${key} />` : 'all keys');

/** @param {Row} row */
const who = ({ address, user, program, members }) => html`
  <td class="tight">
    ${name(user ? `${user}@${address}` : address)}
    <div class="muted">${name(program)} on ${members.join(', ')}</div>
  </td>
`;

/** @param {Row} row */
const costs = ({ requests, bytes, millis }) =>
  [short(requests), size(bytes), number(Math.round(millis))].map((text) => html`<td class="number">${text}</td>`);

/** @param {Row} row */
const activity = (row) => html`
  <td class="grow">${REPORTS[row.call] ?? row.call} ${row.key !== undefined && keys(row.key)}</td>${costs(row)}
`;

/** @param {Row} row */
const caller = (row) => html`${who(row)}${activity(row)}`;

/** @param {Row} row */
const userTotal = (row) => html`<td class="tight">${name(row.user)}</td>${activity(row)}`;

/** @param {Row} row */
const prefix = (row) => html`<td class="grow">${keys(row.key ?? '')}</td>${costs(row)}`;

/** @param {Row} row */
const watch = (row) => html`
  ${who(row)}
  <td class="grow">${row.key === undefined ? 'other keys' : keys(row.key)}</td>
  <td class="number">${number(row.watches)}</td>
  <td class="number">${size(row.bytes)}</td>
`;

/** @param {{title: string, columns: string[], rows: Row[], cells: (row: Row) => View}} props */
function Busiest({ title, columns, rows, cells }) {
  const [all, setAll] = useState(false);
  const more = rows.length > SHOWN && html`<button onClick=${() => setAll(!all)}>Show ${all ? 'fewer' : 'more'}</button>`;
  const shown = all ? rows : rows.slice(0, SHOWN);
  return html`
    <${Card} title=${title} actions=${more}>
      ${rows.length === 0
        ? html`<div class="padded muted">None.</div>`
        : html`<${Table} label=${title} columns=${columns}>${shown.map((row) => html`<tr>${cells(row)}</tr>`)}<//>`}
    <//>
  `;
}

/** @param {{by?: string}} props */
function Traffic({ by }) {
  const { measure } = ORDERS.find((order) => order.by === by) ?? {};
  const tabs = ORDERS.map((order) => ({ ...order, href: link('top', { by: order.by }), current: order.measure === measure }));
  const sorted = (/** @type {Row[]} */ rows) => (measure ? [...rows].sort((a, b) => b[measure] - a[measure]) : rows);
  /** @param {AbortSignal} signal @returns {Promise<Report>} */
  const read = (signal) => get('../top', signal);
  const load = useLoad(read, [], useTick(REFRESH_MILLIS));
  return loaded(load, ({ total, missing, users, callers, hosts, prefixes, watches }) => html`
    ${missing.map(({ member, reason }) => html`
      <${Notice} tone="warning" title="Member ${member} ${reason}">Its clients are missing here.<//>
    `)}
    <div class="muted">
      All clients in the last 10 to 20 seconds: ${short(total.requests)} requests/s, ${size(total.bytes)}/s.${' '}
      Figures are estimates. “ms/s” is the work that the requests cause, without their waits.
    </div>
    <${Tabs} tabs=${tabs} />
    ${users.length > 0 &&
    html`<${Busiest} title="Users" columns=${['User', 'Mostly', ...COSTS]} rows=${sorted(users)} cells=${userTotal} />`}
    <${Busiest} title="Callers" columns=${['Caller', 'Mostly', ...COSTS]} rows=${sorted(callers)} cells=${caller} />
    <${Busiest} title="Hosts" columns=${['Host', 'Mostly', ...COSTS]} rows=${sorted(hosts)} cells=${caller} />
    <${Busiest} title="Prefixes" columns=${['Prefix', ...COSTS]} rows=${sorted(prefixes)} cells=${prefix} />
    <${Busiest} title="Watches" columns=${['Watcher', 'Keys', '#Watches', '#Bytes/s']} rows=${watches} cells=${watch} />
  `);
}

/** @param {{place: {by?: string}}} props */
export const TopPage = ({ place }) => html`
  <h1>Top</h1>
  ${useApp().session.operations.includes('top')
    ? html`<${Traffic} by=${place.by} />`
    : html`<${Empty} icon="lock" title="This page needs the operation top">
        It shows the addresses and keys of all clients. An administrator can allow it to one of your roles.
      <//>`}
`;
