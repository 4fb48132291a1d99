// Preact and htm as a module. index.html loads their classic builds, because their module builds
// import each other by bare names, which would need an inline import map.

/**
 * @type {{
 *   preact: typeof import('preact'),
 *   preactHooks: typeof import('preact/hooks'),
 *   htm: {bind: (h: unknown) => (strings: TemplateStringsArray, ...values: unknown[]) => View}
 * }}
 */
const { preact, preactHooks, htm } = /** @type {any} */ (globalThis);

/** @typedef {import('preact').ComponentChildren} View */

export const html = htm.bind(preact.h);
export const { createContext, render } = preact;
export const { useContext, useEffect, useId, useLayoutEffect, useMemo, useRef, useState } = preactHooks;
