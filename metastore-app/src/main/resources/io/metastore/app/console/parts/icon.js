// Line icons on a grid of 20 by 20.

import { html } from '../core/preact.js';

const PATHS = {
  alert: 'M10 3l8 14H2zM10 8.5v3.5M10 14.5v.1',
  check: 'M10 2.5a7.5 7.5 0 100 15 7.5 7.5 0 000-15zM6.5 10.2l2.5 2.5 4.5-5',
  chevron: 'M8 5l5 5-5 5',
  clock: 'M10 2.5a7.5 7.5 0 100 15 7.5 7.5 0 000-15zM10 6v4l3 2',
  cluster: 'M3 3.5h14v5H3zM3 11.5h14v5H3zM6 6h.1M6 14h.1',
  file: 'M5 2.5h6l4 4v11H5zM11 2.5v4h4',
  folder: 'M2.5 4.5h5l2 2h8v9h-15z',
  gauge: 'M4.5 16a7.5 7.5 0 1111 0zM10 12l3-4.5',
  key: 'M6.5 10a3.5 3.5 0 100 7 3.5 3.5 0 000-7zM9 11l8-8M14 6l2.5 2.5',
  lock: 'M4.5 9h11v8h-11zM7 9V6a3 3 0 016 0v3',
  ranking: 'M3 5h14M3 10h9M3 15h5',
  search: 'M9 3.5a5.5 5.5 0 100 11 5.5 5.5 0 000-11zM13 13l4 4',
  theme: 'M16.5 12A7 7 0 018 3.5a7 7 0 108.5 8.5z',
  user: 'M10 3a3.5 3.5 0 100 7 3.5 3.5 0 000-7zM3.5 17.5c.5-6 12.5-6 13 0',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {{name: IconName}} props */
export const Icon = ({ name }) =>
  html`<svg class="icon" viewBox="0 0 20 20" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
