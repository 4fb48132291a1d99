// Activity of the cluster in the last minutes. The header asks for the cluster's state on every
// page, so the charts reach back to before a visit of theirs.

import { report } from './api.js';

/** @typedef {Record<'reads' | 'writes' | 'syncs' | 'sync_micros' | 'read_waits' | 'read_wait_micros', number>} Activity */
/** @typedef {{time: number, members: {id: string, activity?: Activity}[]}} Reading */
/** @typedef {{time: number, figures: number[]}} Point */

const SPAN_MILLIS_MAX = 5 * 60_000;
/** Readings that are nearer to each other give no useful rate. */
const STEP_MILLIS_MIN = 1500;

/** @type {Reading | undefined} */
let last;
/** @type {Point[]} */
let points = [];

/** Returns the figure of each chart between two readings. @param {Reading} before @param {Reading} after */
function rates(before, after) {
  const seconds = (after.time - before.time) / 1000;
  // A member that has restarted counts from zero again.
  const growth = (/** @type {keyof Activity} */ counter) =>
    after.members.map(({ id, activity }) => {
      const earlier = before.members.find((member) => member.id === id)?.activity;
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

/** Reads the state of the cluster, and notes its activity. @param {AbortSignal} signal */
export async function readCluster(signal) {
  const time = performance.now();
  const cluster = await report('../cluster', signal);
  if (!last || time - last.time >= STEP_MILLIS_MIN) {
    const reading = { time, members: cluster.members };
    points = points.filter((point) => time - point.time <= SPAN_MILLIS_MAX);
    if (last) points.push({ time, figures: rates(last, reading) });
    last = reading;
  }
  return cluster;
}

/** Returns the points of the charts, the oldest first. */
export const activity = () => points;
