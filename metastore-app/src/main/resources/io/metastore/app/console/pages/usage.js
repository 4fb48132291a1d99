// Prefixes with the most keys and the most bytes. They are measured once, and again on request or after an outage.

import { address, get, hasStatus } from '../core/api.js';
import { useLoad, useTick } from '../core/load.js';
import { html, useRef, useState } from '../core/preact.js';
import { link } from '../core/route.js';
import { readsAll, useApp } from '../core/session.js';
import { localTime, number, size } from '../core/units.js';
import { Card } from '../parts/layout.js';
import { Empty, loaded, Restricted } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @typedef {{key: Bytes, keys?: number, bytes?: number, history_bytes?: number, prefix?: boolean}} Prefix */
/** @typedef {{complete: boolean, prefixes: Prefix[], largest?: Prefix[], time: string}} Measurement */

const SHOWN = 8;
const RETRY_MILLIS = 5000;

/** @param {Prefix} prefix */
function sizeText({ bytes = 0, history_bytes: history }) {
  if (history === undefined) return `≈ ${size(bytes)}`;
  const percent = Math.floor((100 * history) / (bytes + history));
  return `${size(bytes + history)}${percent ? `, ${percent} % history` : ''}`;
}

/** Returns the page of a key, or of the nearest folder. @param {Prefix} prefix */
const placeOf = ({ key, prefix }) => (prefix === false ? { key } : { prefix: key.slice(0, key.lastIndexOf('/') + 1) });

/** @param {{title: string, prefixes: Prefix[], by: 'keys' | 'bytes'}} props */
function Ranking({ title, prefixes, by }) {
  /** @param {Prefix} prefix */
  const amount = ({ keys = 0, bytes = 0, history_bytes: history = 0 }) => (by === 'keys' ? keys : bytes + history);
  const top = prefixes.filter(amount).sort((a, b) => amount(b) - amount(a)).slice(0, SHOWN);
  const item = (/** @type {Prefix} */ prefix) => html`
    <li>
      <a href=${link('keys', placeOf(prefix))}>
        <${Name} of=${prefix.key} />${prefix.prefix && !prefix.key.endsWith('/') && '…'}
      </a>
      <span class="number">${by === 'keys' ? number(amount(prefix)) : sizeText(prefix)}</span>
      <progress aria-hidden="true" max=${amount(top[0])} value=${amount(prefix)}></progress>
    </li>
  `;
  return html`<div><h3>${title}</h3><ol class="ranking">${top.map(item)}</ol></div>`;
}

export function Usage() {
  const [full, setFull] = useState(false);
  /** @param {AbortSignal} signal @returns {Promise<Measurement>} */
  const read = async (signal) => ({ ...(await get(address('usage/', '', { full }), signal)), time: new Date().toISOString() });
  const tick = useTick(RETRY_MILLIS);
  const retry = useRef({ failed: false, tick }).current;
  if (retry.failed) retry.tick = tick;
  const load = useLoad(read, [full], retry.tick);
  retry.failed = [0, 502, 503, 504].some((status) => hasStatus(load.error, status));
  const none = readsAll(useApp().session) ? 'No prefixes' : 'No prefixes that you may read';
  const action =
    load.data && !load.data.largest
      ? html`<button onClick=${() => setFull(true)}>Measure everything</button>`
      : html`<button onClick=${load.reload}>Measure again</button>`;
  return html`
    <${Card} title="Largest prefixes" actions=${action}>
      ${loaded(load, ({ complete, prefixes, largest, time }) =>
        prefixes.length === 0 && largest?.length === 0
          ? html`<${Empty} icon="folder" title=${none}>Keys with a common beginning will show up here.<//>`
          : html`
              <div class="columns padded">
                <${Ranking} title="Most keys" prefixes=${prefixes} by="keys" />
                <${Ranking} title="Most bytes" prefixes=${largest ?? prefixes} by="bytes" />
              </div>
              <div class="card-foot muted">
                Measured at ${localTime(time)}.${' '}
                ${largest
                  ? 'Sizes include the history, and are before compression.'
                  : 'This store is large, so sizes are estimates without the history. “Measure everything” reads all of it.'}
                ${!complete && ' Keys were counted only for the first 100 entries of the top level.'}
              </div>
            `,
      )}
      <${Restricted}>Other keys are not counted.<//>
    <//>
  `;
}
