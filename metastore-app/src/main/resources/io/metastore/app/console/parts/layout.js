// Frames that several pages have.

import { html } from '../core/preact.js';

/** @import {View} from '../core/preact.js' */

/** @param {{title: string, actions?: View, children: View}} props */
export const Card = ({ title, actions, children }) => html`
  <section class="card">
    <div class="card-head">
      <h2>${title}</h2>
      <div class="actions">${actions}</div>
    </div>
    ${children}
  </section>
`;

/**
 * Table that scrolls sideways in a narrow window. A heading that begins with # is of numbers, and
 * the heading Actions is not shown.
 *
 * @param {{label: string, columns: string[], children: View}} props
 */
export function Table({ label, columns, children }) {
  const heading = (/** @type {string} */ text) => html`
    <th scope="col" class=${text.startsWith('#') ? 'number' : undefined}>
      <span class=${text === 'Actions' ? 'unseen' : undefined}>${text.replace('#', '')}</span>
    </th>
  `;
  return html`
    <div class="table" role="group" aria-label=${label} tabindex="0">
      <table>
        <thead><tr>${columns.map(heading)}</tr></thead>
        <tbody>${children}</tbody>
      </table>
    </div>
  `;
}

/** @param {{tabs: {title: string, href: string, current: boolean}[]}} props */
export const Tabs = ({ tabs }) => html`
  <nav class="tabs" aria-label="Views">
    ${tabs.map(
      (tab) => html`<a href=${tab.href} aria-current=${tab.current ? 'true' : undefined}>${tab.title}</a>`,
    )}
  </nav>
`;

/** @param {{of: [string, View][]}} props */
export const Facts = ({ of }) => html`
  <dl class="facts">
    ${of.map(([term, value]) => html`<div><dt>${term}</dt><dd>${value}</dd></div>`)}
  </dl>
`;

/** Returns a handler that gets the fields of a form. @param {(form: Record<string, string>) => void} take */
export const submitted = (take) => (/** @type {SubmitEvent} */ event) => {
  event.preventDefault();
  const form = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
  take(Object.fromEntries([...form].map(([name, value]) => [name, String(value)])));
};
