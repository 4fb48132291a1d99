// Recent events of all members that answer, the newest first.

import { address, report } from '../core/api.js';
import { useLoad, useTick } from '../core/load.js';
import { html, useState } from '../core/preact.js';
import { ago, localTime } from '../core/units.js';
import { Card } from '../parts/layout.js';
import { ZONE } from '../parts/origin.js';
import { loaded } from '../parts/states.js';
import { escaped } from '../parts/text.js';

/** @typedef {{time: string, member: string, severity: string, reason: string, description: string}} Happening */
/** @typedef {{events: Happening[], more: boolean, missing: {member: string, reason: string}[]}} Merged */

const READING_MILLIS = 5000;
const FIRST = 10;
const LIMIT_MAX = 1000;

/** @param {string} text */
const plain = (text) => html`<bdi>${escaped(text, false)}</bdi>`;

/** Sets the commands in a sentence as code. @param {string} text */
const sentence = (text) => text.split(/`([^`]+)`/).map((part, i) => (i % 2 ? html`<code>${plain(part)}</code>` : plain(part)));

/**  @param {Happening} event */
const item = ({ time, member, severity, description }) => html`
  <li>
    <time class="muted tight" datetime=${time} title=${ago(time)}>${localTime(time)}</time>
    <strong>${plain(member)}</strong>
    <div>
      ${severity !== 'info' && html`<span class="badge ${severity}">${severity}</span> `}${sentence(description)}
    </div>
  </li>
`;

export function Events() {
  const [limit, setLimit] = useState(FIRST);
  /** @param {AbortSignal} signal @returns {Promise<Merged>} */
  const read = (signal) => report(address('events', '', { limit }), signal);
  const load = useLoad(read, [], `${limit} ${useTick(READING_MILLIS)}`);
  const older =
    limit < LIMIT_MAX
      ? html`<button class="quiet" onClick=${() => setLimit(limit * 10)}>Show older events</button>`
      : html`<span class="muted"><code>metastore events</code> shows older ones.</span>`;
  return html`
    <${Card} title="Events">
      ${loaded(load, ({ events, more, missing }) => html`
        ${missing.map((gap) => html`<div class="card-foot gap"><span>Member ${plain(gap.member)} ${gap.reason}.</span></div>`)}
        <ol class="events" aria-label="Events">${events.map(item)}</ol>
        <div class="card-foot">
          <span class="muted">Each member keeps its events from its start on. Times in ${ZONE}.</span>
          ${more && older}
        </div>
      `)}
    <//>
  `;
}
