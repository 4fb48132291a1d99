// Page of the cluster: what is wrong, the members, their activity, and the largest prefixes.

import { report } from '../core/api.js';
import { useLoad, useTick } from '../core/load.js';
import { html, useRef } from '../core/preact.js';
import { duration, number, size } from '../core/units.js';
import { Chart, POINTS } from '../parts/chart.js';
import { Card, Facts, Table } from '../parts/layout.js';
import { loaded, Notice } from '../parts/states.js';
import { Name } from '../parts/text.js';
import { Events } from './events.js';
import { Usage } from './usage.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @typedef {Record<'reads' | 'writes' | 'syncs' | 'sync_micros' | 'read_waits' | 'read_wait_micros', number>} Activity */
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
 * @property {Activity} [activity]
 */
/** @typedef {{summary: string, remedy: string}} Note */
/** @typedef {Note & {severity: string}} Problem */
/** @typedef {{reporter: string, problems: Problem[], notes: Note[], alarms: {type: string}[], members: Member[]}} Cluster */
/** @typedef {{time: number, cluster: Cluster}} Reading */

const READING_MILLIS = 2000;
const CHARTS = [
  { title: 'Reads', unit: '/ s' },
  { title: 'Writes', unit: '/ s' },
  { title: 'Sync of the log', unit: 'ms' },
  { title: 'Wait of a read', unit: 'ms' },
];

/** Returns the figure of each chart between two readings. @param {Reading} before @param {Reading} after */
function rates(before, after) {
  const seconds = (after.time - before.time) / 1000;
  // A member that has restarted counts from zero again.
  const growth = (/** @type {keyof Activity} */ counter) =>
    after.cluster.members.map(({ id, activity }) => {
      const earlier = before.cluster.members.find((member) => member.id === id)?.activity;
      return activity && earlier ? Math.max(0, activity[counter] - earlier[counter]) : 0;
    });
  const sum = (/** @type {keyof Activity} */ counter) => growth(counter).reduce((a, b) => a + b, 0);
  return [
    sum('reads') / seconds,
    Math.max(0, ...growth('writes')) / seconds, // every member applies every write
    sum('sync_micros') / 1000 / (sum('syncs') || 1),
    sum('read_wait_micros') / 1000 / (sum('read_waits') || 1),
  ];
}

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

/** @param {{cluster: Cluster, series: number[][]}} props */
function State({ cluster, series }) {
  const { problems, notes, members, alarms } = cluster;
  const replicas = members.filter(isReplica);
  const facts = [
    ['Members that answer', answering(members.filter((member) => !isReplica(member)))],
    ...(replicas.length ? [['Replicas that answer', answering(replicas)]] : []),
    ['Alarms', alarms.map((alarm) => alarm.type).join(', ') || 'none'],
    ['Newest backup', least(members.flatMap(backups), ago) ?? 'none by the members'],
  ];
  return html`
    ${problems.map((each) => html`<${Notice} tone=${each.severity} title=${each.summary}>${each.remedy}<//>`)}
    ${problems.length === 0 && html`<${Notice} tone="good" title="The cluster is healthy" />`}
    <${Card} title="Members" actions=${html`<${Facts} of=${facts} />`}><${Members} cluster=${cluster} /><//>
    ${notes.map((each) => html`<${Notice} title=${each.summary}>${each.remedy}<//>`)}
    <div class="charts">
      ${CHARTS.map((chart, i) => html`<${Chart} ...${chart} values=${series.map((point) => point[i])} />`)}
    </div>
  `;
}

export function ClusterPage() {
  const past = useRef(/** @type {{last?: Reading, series: number[][]}} */ ({ series: [] }));
  async function read(/** @type {AbortSignal} */ signal) {
    /** @type {Reading} */
    const reading = { time: performance.now(), cluster: await report('../cluster', signal) };
    const { last, series } = past.current;
    past.current = { last: reading, series: last ? [...series, rates(last, reading)].slice(-POINTS) : [] };
    return { cluster: reading.cluster, series: past.current.series };
  }
  return html`
    <h1>Cluster</h1>
    ${loaded(useLoad(read, [], useTick(READING_MILLIS)), (state) => html`<${State} ...${state} />`)}
    <${Events} />
    <${Usage} />
  `;
}
