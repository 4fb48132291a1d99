// Quotas of prefixes, and how full they are.

import { report } from './api.js';
import { useLoad, useTick } from './load.js';

/** @import {Bytes} from './bytes.js' */
/** @import {Session} from './session.js' */
/**
 * @typedef {object} Quota
 * @property {Bytes} prefix
 * @property {number} bytes
 * @property {number} [bytes_max]
 * @property {number} history_bytes
 * @property {number} keys
 * @property {number} [keys_max]
 * @property {boolean} complete
 */

/** The share at which `status` and the alert warn too. */
const WARNING_SHARE = 0.8;
const READING_MILLIS = 5000;

/** Returns the word for a share of a limit; empty while there is room. @param {number} share */
export const fullness = (share) => (share >= 1 ? 'full' : share > WARNING_SHARE ? 'nearly full' : '');

/** Returns the share of the limit that is nearer. @param {Quota} quota */
export const shareOf = (quota) =>
  Math.max(quota.bytes / (quota.bytes_max ?? Infinity), quota.keys / (quota.keys_max ?? Infinity));

/**
 * Returns the user's quotas that are nearly full or full, the fullest first.
 *
 * @param {Session | undefined} session undefined while the user is not signed in
 * @param {number} changes
 * @returns {Quota[]}
 */
export function useFullQuotas(session, changes) {
  /** @param {AbortSignal} signal @returns {Promise<Quota[]>} */
  const read = async (signal) => (session ? report('../quotas', signal) : []);
  const { data = [], error } = useLoad(read, [session?.user], `${useTick(READING_MILLIS)} ${changes}`);
  return error ? [] : data.filter((quota) => fullness(shareOf(quota))).sort((a, b) => shareOf(b) - shareOf(a));
}
