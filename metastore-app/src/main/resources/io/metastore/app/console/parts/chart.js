// Small chart of the last readings of one figure.

import { html } from '../core/preact.js';
import { short } from '../core/units.js';

export const POINTS = 60;
const HEIGHT = 40;

/** @param {{title: string, unit: string, values: number[]}} props */
export function Chart({ title, unit, values }) {
  const peak = Math.max(0, ...values);
  // The readings fill the width at first, and then move through it.
  const step = POINTS / Math.max(1, values.length - 1);
  const points = values
    .map((value, i) => `${i * step},${HEIGHT - 1 - (value / (peak || 1)) * (HEIGHT - 4)}`)
    .join(' ');
  const last = values.at(-1);
  return html`
    <figure class="card chart">
      <figcaption>
        <span class="muted">${title}</span>
        <span><strong>${last === undefined ? '–' : short(last)}</strong> ${unit}</span>
        <small class="muted">peak ${short(peak)}</small>
      </figcaption>
      <svg viewBox="0 0 ${POINTS} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
        ${values.length > 1 &&
        html`<polygon points="0,${HEIGHT} ${points} ${POINTS},${HEIGHT}" /><polyline points=${points} />`}
      </svg>
    </figure>
  `;
}
