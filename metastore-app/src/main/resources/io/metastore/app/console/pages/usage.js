// Prefixes with the most keys and the most bytes. They are measured once, and again on request.

import { address, get } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { html } from '../core/preact.js';
import { link } from '../core/route.js';
import { number, size } from '../core/units.js';
import { Card } from '../parts/layout.js';
import { Empty, loaded } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @typedef {{key: Bytes, keys: number, bytes?: number, exact: boolean}} Prefix */

const SHOWN = 8;

/** @param {{title: string, prefixes: Prefix[], by: 'keys' | 'bytes'}} props */
function Ranking({ title, prefixes, by }) {
  const amount = (/** @type {Prefix} */ prefix) => prefix[by] ?? 0;
  const top = prefixes.filter(amount).sort((a, b) => amount(b) - amount(a)).slice(0, SHOWN);
  const item = (/** @type {Prefix} */ prefix) => html`
    <li>
      <a href=${link('keys', { prefix: prefix.key })}><${Name} of=${prefix.key} /></a>
      <span class="number">
        ${by === 'keys' ? number(prefix.keys) : `${prefix.exact ? '' : '≈ '}${size(amount(prefix))}`}
      </span>
      <progress aria-hidden="true" max=${amount(top[0])} value=${amount(prefix)}></progress>
    </li>
  `;
  return html`<div><h3>${title}</h3><ol class="ranking">${top.map(item)}</ol></div>`;
}

export function Usage() {
  /** @param {AbortSignal} signal @returns {Promise<{complete: boolean, prefixes: Prefix[]}>} */
  const read = (signal) => get(address('usage/'), signal);
  const load = useLoad(read, []);
  return html`
    <${Card} title="Largest prefixes" actions=${html`<button onClick=${load.reload}>Measure again</button>`}>
      ${loaded(load, ({ complete, prefixes }) =>
        prefixes.length === 0
          ? html`<${Empty} icon="folder" title="No prefixes">Keys with a slash will show up here.<//>`
          : html`
              <div class="columns padded">
                <${Ranking} title="Most keys" prefixes=${prefixes} by="keys" />
                <${Ranking} title="Most bytes" prefixes=${prefixes} by="bytes" />
              </div>
              <div class="card-foot muted">
                Sizes with ≈ are estimated from the first keys of the prefix.
                ${!complete && ' Only the first 100 entries of the top level were looked at.'}
              </div>
            `,
      )}
    <//>
  `;
}
