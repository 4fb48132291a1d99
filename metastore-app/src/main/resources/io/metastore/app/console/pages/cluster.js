// Page of the cluster: what is wrong, the members, their activity, and the largest prefixes.

import { activity, readCluster } from '../core/activity.js';
import { useLoad, useTick } from '../core/load.js';
import { html } from '../core/preact.js';
import { duration, number, size } from '../core/units.js';
import { Chart } from '../parts/chart.js';
import { Card, Facts, Table } from '../parts/layout.js';
import { forConsole, loaded, Notice } from '../parts/states.js';
import { Name } from '../parts/text.js';
import { Events } from './events.js';
import { Usage } from './usage.js';

/** @import {Bytes} from '../core/bytes.js' */
/**
 * @typedef {object} Member
 * @property {string} id
 * @property {Bytes} name
 * @property {string[]} client_urls
 * @property {string} role
 * @property {string} health
 * @property {string[]} [findings]
 * @property {string} [version]
 * @property {number} [lag]
 * @property {number} [store_bytes]
 * @property {{free_bytes: number}[]} [disks]
 * @property {{for: string, seconds_left: number}[]} [certificates]
 * @property {number} [snapshot_age_seconds]
 * @property {number} [archive_age_seconds]
 */
/** @typedef {{summary: string, remedy: string}} Note */
/** @typedef {Note & {severity: string}} Problem */
/** @typedef {{reporter: string, problems: Problem[], notes: Note[], alarms: {type: string}[], members: Member[]}} Cluster */

const READING_MILLIS = 2000;
const CHARTS = [
  { title: 'Reads', unit: '/ s' },
  { title: 'Writes', unit: '/ s' },
  { title: 'Sync of the log', unit: 'ms' },
  { title: 'Wait of a read', unit: 'ms' },
];

/** @param {(number | undefined)[] | undefined} values @param {(least: number) => string} show */
function least(values, show) {
  const known = values?.filter((value) => value !== undefined) ?? [];
  return known.length ? show(Math.min(...known)) : undefined;
}

const ago = (/** @type {number} */ seconds) => `${duration(seconds)} ago`;
const expiry = (/** @type {number} */ seconds) => (seconds < 0 ? 'expired' : `${duration(seconds)} left`);
const backups = (/** @type {Member} */ member) => [member.snapshot_age_seconds, member.archive_age_seconds];
const isReplica = (/** @type {Member} */ member) => member.role === 'replica';
const answering = (/** @type {Member[]} */ members) =>
  `${members.filter((member) => member.health !== 'unreachable').length} of ${members.length}`;

/** @param {{cluster: Cluster}} props */
function Members({ cluster }) {
  const columns = ['Member', 'Role', 'Health', '#Lag', 'Version', '#Store', '#Free disk', 'Backup', 'Certificate'];
  // A voter follows only if it answers, and if there is a leader.
  const led = cluster.members.some((member) => member.role === 'leader');
  const role = (/** @type {Member} */ member) =>
    member.role === 'follower' && (!led || member.health === 'unreachable') ? 'voter' : member.role;
  const row = (/** @type {Member} */ member) => html`
    <tr key=${member.id} class="tight">
      <td>
        <strong><${Name} of=${member.name || member.id} /></strong>
        ${member.id === cluster.reporter && html` <span class="muted">this one</span>`}
        <small class="muted block">${member.client_urls[0] ?? (member.name ? 'no client URL' : 'not started yet')}</small>
      </td>
      <td><span class="badge ${role(member)}">${role(member)}</span></td>
      <td>
        <span class="state ${member.health}">${member.health}</span>
        ${member.findings?.map((finding) => html`<small class="muted block">${finding}</small>`)}
      </td>
      <td class="number">${least([member.lag], number) ?? '–'}</td>
      <td>${member.version || '–'}</td>
      <td class="number">${least([member.store_bytes], size) ?? '–'}</td>
      <td class="number">${least(member.disks?.map((disk) => disk.free_bytes), size) ?? '–'}</td>
      <td>${least(backups(member), ago) ?? '–'}</td>
      <td>${least(member.certificates?.map((each) => each.seconds_left), expiry) ?? '–'}</td>
    </tr>
  `;
  const members = cluster.members.toSorted(
    (a, b) => Number(isReplica(a)) - Number(isReplica(b)) || a.name.localeCompare(b.name),
  );
  return html`<${Table} label="Members" columns=${columns}>${members.map(row)}<//>`;
}

const readings = (/** @type {number} */ chart) => activity().map(({ time, figures }) => ({ time, value: figures[chart] }));

/** @param {{cluster: Cluster}} props */
function State({ cluster }) {
  const { problems, notes, members, alarms } = cluster;
  const replicas = members.filter(isReplica);
  const facts = [
    ['Members that answer', answering(members.filter((member) => !isReplica(member)))],
    ...(replicas.length ? [['Replicas that answer', answering(replicas)]] : []),
    ['Alarms', alarms.map((alarm) => alarm.type).join(', ') || 'none'],
    ['Newest backup', least(members.flatMap(backups), ago) ?? 'none by the members'],
  ];
  return html`
    ${problems.map((each) => html`<${Notice} tone=${each.severity} title=${each.summary}>${forConsole(each.remedy)}<//>`)}
    ${problems.length === 0 && html`<${Notice} tone="good" title="The cluster is healthy" />`}
    <${Card} title="Members" actions=${html`<${Facts} of=${facts} />`}><${Members} cluster=${cluster} /><//>
    ${notes.map((each) => html`<${Notice} title=${each.summary}>${each.remedy}<//>`)}
    <div class="charts">
      ${CHARTS.map((chart, i) => html`<${Chart} ...${chart} readings=${readings(i)} />`)}
    </div>
  `;
}

export function ClusterPage() {
  return html`
    <h1>Cluster</h1>
    ${loaded(useLoad(readCluster, [], useTick(READING_MILLIS)), (cluster) => html`<${State} cluster=${cluster} />`)}
    <${Events} />
    <${Usage} />
  `;
}
