// Warning about the quotas of a key or a folder.

import { folderOf } from '../core/bytes.js';
import { html } from '../core/preact.js';
import { fullness, shareOf } from '../core/quotas.js';
import { link } from '../core/route.js';
import { useApp } from '../core/session.js';
import { count, number, size } from '../core/units.js';
import { Notice } from './states.js';
import { Name } from './text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Quota} from '../core/quotas.js' */

const SHOWN_MAX = 3;

/** @param {Quota} quota */
function warning(quota) {
  const uses = [
    quota.bytes_max && `${size(quota.bytes)} of ${size(quota.bytes_max)}`,
    quota.keys_max && `${number(quota.keys)} of ${count(quota.keys_max, 'key')}`,
  ];
  return html`
    <${Notice} tone="warning" title=${html`The quota of <${Name} of=${quota.prefix} /> is ${fullness(shareOf(quota))}`}>
      It holds ${uses.filter(Boolean).join(' and ')}. A put that does not fit is refused.${' '}
      <a href=${link('quotas')}>See the quotas</a>
    <//>
  `;
}

/** @param {{path: Bytes}} props */
export const FullQuotas = ({ path }) =>
  useApp()
    .quotas.filter(({ prefix }) => path.startsWith(prefix) || folderOf(prefix) === path)
    .slice(0, SHOWN_MAX)
    .map(warning);
