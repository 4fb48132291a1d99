// Notices, and the states of something that is read: loading, failed, empty.

import { Refusal } from '../core/api.js';
import { retry } from '../core/load.js';
import { html } from '../core/preact.js';
import { link } from '../core/route.js';
import { readsAll, useApp } from '../core/session.js';
import { size } from '../core/units.js';
import { Icon } from './icon.js';

/** @import {View} from '../core/preact.js' */
/** @import {IconName} from './icon.js' */

/** @param {{tone?: 'info' | 'good' | 'warning' | 'critical', title: View, children?: View}} props */
export function Notice({ tone = 'info', title, children }) {
  const icon = { info: 'clock', good: 'check', warning: 'alert', critical: 'alert' }[tone];
  return html`
    <div class="notice ${tone}" role=${tone === 'critical' ? 'alert' : undefined}>
      <${Icon} name=${icon} />
      <div><strong>${title}</strong>${children && html`<div>${children}</div>`}</div>
    </div>
  `;
}

/** @param {{icon: IconName, title: string, children?: View}} props */
export const Empty = ({ icon, title, children }) => html`
  <div class="empty">
    <${Icon} name=${icon} />
    <strong>${title}</strong>
    <div>${children}</div>
  </div>
`;

/** Tells a user who may not read all keys that a list may lack something. @param {{children: View}} props */
export const Restricted = ({ children }) =>
  !readsAll(useApp().session) && html`<div class="card-foot muted">You may not read all keys. ${children}</div>`;

/** Sets the commands in a message as code. @param {string} text */
const withCode = (text) => text.split(/`(metastore [^`]+)`/).map((part, i) => (i % 2 ? html`<code>${part}</code>` : part));

/** Shows a message of the member, with a page in place of the command that does the same. @param {string} text */
export const forConsole = (text) =>
  text
    .split(/\(`metastore quota set`\)|with metastore quota set/)
    .map((part, i) => html`${i > 0 && html`on the page <a href=${link('quotas')}>Quotas</a>`}${withCode(part)}`);

/** Gives units to the numbers in the refusal by a quota of bytes. @param {string} text */
const withSizes = (text) =>
  text.replace(/(?<=may hold )\d+ bytes and has .*? this write needs \d+/, (sizes) =>
    sizes.replace(/(\d+)( bytes)?/g, (_, bytes) => size(Number(bytes))),
  );

/** @param {{error?: Error}} props */
export function Failure({ error }) {
  const oldest = useApp().session?.compact_revision;
  if (!error) return null;
  // The refusal of a restore names the way itself.
  const backup = error.message.includes('restore --from')
    ? ''
    : 'The command metastore restore --from brings back keys from an archive or a snapshot.';
  /** @type {Record<number, string[]>} */
  const known = {
    0: ['No connection', 'Check that the member runs, or open the console of another member.'],
    401: ['Not signed in', 'Sign in again.'],
    403: ['Not permitted', 'An administrator can give your user a role with this permission.'],
    409: ['Conflict'],
    410: error.message.includes('compacted')
      ? ['Compaction or a restore has removed this revision', oldest ? `The oldest one left is ${oldest}. ${backup}` : backup]
      : ['No revision is known for this time', backup],
    412: ['Somebody has changed this key', 'Nothing was written. Look at it again.'],
    414: ['The key is too long for an address', 'Use the command line client for it.'],
    421: ['The member does not know this address'],
    503: ['The member cannot serve this now', 'The Cluster page shows what is wrong.'],
    504: ['No answer in time', 'A change may still happen. The Cluster page shows what is wrong.'],
    507: ['No room'],
  };
  const [title, remedy] = (error instanceof Refusal && known[error.status]) || ['That did not work'];
  const detail = error.message.trim().replace(/^./, (first) => first.toUpperCase());
  return html`<${Notice} tone="critical" title=${title}>${forConsole(withSizes(detail).replace(/\.?$/, '.'))} ${remedy}<//>`;
}

/**
 * Shows the result of a read, or its state. A result that the user may no longer have is removed.
 *
 * @template T
 * @param {{data?: T, error?: Error}} load
 * @param {(data: T) => View} show
 */
export function loaded({ data, error }, show) {
  if (error) {
    return html`
      <div class="stack padded">
        <${Failure} error=${error} />
        <div><button onClick=${retry}>Try again</button></div>
      </div>
    `;
  }
  return data === undefined ? html`<p class="loading" role="status">Loading…</p>` : show(data);
}
