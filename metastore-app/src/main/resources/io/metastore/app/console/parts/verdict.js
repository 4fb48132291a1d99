// The state of the cluster outside its page: the dot in the header, and the notice at the login.

import { readCluster } from '../core/activity.js';
import { useLoad, useTick } from '../core/load.js';
import { html } from '../core/preact.js';
import { fullness, shareOf } from '../core/quotas.js';
import { link } from '../core/route.js';
import { useApp } from '../core/session.js';
import { Notice } from './states.js';

const READING_MILLIS = 3000;

/** @param {{revision: number, live: boolean}} props live is true while the member answers */
export function Verdict({ revision, live }) {
  const tick = useTick(READING_MILLIS);
  /** @type {{data?: {health?: string, problems: {summary: string}[]}, error?: Error}} */
  const { data, error } = useLoad(readCluster, [], live && tick);
  const [fullest] = useApp().quotas;
  if (!live) return html`<span class="state critical">Not connected</span>`;
  if (!error && (!data || data.health === 'healthy')) {
    if (fullest) return html`<a class="state warning" href=${link('quotas')}>A quota is ${fullness(shareOf(fullest))}</a>`;
    return html`<span class="state ${data ? 'healthy' : 'pending'}">Revision ${revision}</span>`;
  }
  const health = (!error && data?.health) || 'unknown';
  const title = error?.message ?? data?.problems[0]?.summary;
  return html`
    <a class="state ${health === 'critical' ? health : 'warning'}" href=${link('cluster')} title=${title}>
      ${{ critical: 'Critical', degraded: 'Degraded' }[health] ?? 'State unknown'}
    </a>
  `;
}

/** Says at the login that there is no leader. It asks without a token. */
export function NoQuorum() {
  /** @param {AbortSignal} signal @returns {Promise<{summary?: string, remedy?: string}>} */
  const read = (signal) =>
    fetch('../health?serializable=true&explain=true', { signal, cache: 'no-store' }).then((answer) => answer.json());
  const { data, error } = useLoad(read, [], useTick(READING_MILLIS));
  if (error || !data?.summary) return null;
  return html`
    <${Notice} tone="critical" title=${data.summary}>
      You can still sign in, and see the members on the page Cluster. ${data.remedy}
    <//>
  `;
}
