// Small chart of the last minutes of one figure.

import { html } from '../core/preact.js';
import { duration, short } from '../core/units.js';

const SIDE = 100;

/** Returns the next number that begins with 1, 2 or 5 and goes on with zeros. @param {number} peak */
function roundUp(peak) {
  const power = 10 ** Math.floor(Math.log10(peak));
  return ([1, 2, 5].find((digit) => digit * power >= peak) ?? 10) * power;
}

/** @param {{title: string, unit: string, readings: {time: number, value: number}[]}} props times in milliseconds */
export function Chart({ title, unit, readings }) {
  const peak = Math.max(0, ...readings.map(({ value }) => value));
  const top = roundUp(peak || 1);
  const last = readings.at(-1);
  // The readings fill the width at first, and then move through it.
  const span = last ? last.time - readings[0].time : 0;
  const points = readings
    .map(({ time, value }) => `${(SIDE * (time - readings[0].time)) / span},${SIDE * (1 - value / top)}`)
    .join(' ');
  return html`
    <figure class="card chart">
      <figcaption>
        <span class="muted">${title}</span>
        <span><strong>${last ? short(last.value) : '–'}</strong> ${unit}</span>
        <small class="muted">peak ${short(peak)}</small>
      </figcaption>
      <div class="plot" aria-hidden="true">
        <small class="axis values">${[top, top / 2, 0].map((value) => html`<span>${short(value)}</span>`)}</small>
        <svg viewBox="0 0 ${SIDE} ${SIDE}" preserveAspectRatio="none">
          ${span > 0 && html`<polygon points="0,${SIDE} ${points} ${SIDE},${SIDE}" />`}
          <path d="M0 0H${SIDE}M0 ${SIDE / 2}H${SIDE}M0 ${SIDE}H${SIDE}" />
          ${span > 0 && html`<polyline points=${points} />`}
        </svg>
        <small class="axis times"><span>${span > 0 && `${duration(Math.round(span / 1000))} ago`}</span><span>now</span></small>
      </div>
    </figure>
  `;
}
