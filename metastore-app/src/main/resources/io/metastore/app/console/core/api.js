// Client of the member's HTTP API (openapi.json).

import { decode, encode, fromText, toArray } from './bytes.js';

/** @import {Bytes} from './bytes.js' */
/** @typedef {Record<string, Bytes | number | boolean | undefined>} Parameters */
/**
 * @typedef {object} Entry
 * @property {Bytes} key
 * @property {Bytes} value
 * @property {string} [lease]
 * @property {number} create_revision
 * @property {number} mod_revision
 * @property {number} version
 */

const TOKEN = 'metastore-token';
const REPORT_MILLIS_MAX = 10_000;
const BYTE_FIELDS = new Set(['key', 'value', 'end', 'range_end', 'next', 'after', 'text', 'name', 'prefix']);
/** A foreign page cannot send the second header. By it, the member knows its own page behind a proxy. */
const HEADERS = { accept: 'application/json', 'metastore-origin': location.origin };
const GATEWAY_STATUSES = [502, 504];
/** The reports that take a password in place of a token. */
const REPORTS = /^\.\.\/(session|cluster|events)\b/;

/**
 * A login that waits for its token, which needs a quorum. It is only in memory.
 *
 * @type {{name: string, password: string} | undefined}
 */
let pending;
/** Ends the changes of a user who signs out, so that no late answer shows up. */
let changes = new AbortController();
const signOuts = new BroadcastChannel('metastore-sign-out');

/** Refusal by the member. The status is 0 if the member did not answer. */
export class Refusal extends Error {
  /** @param {number} status @param {string} detail */
  constructor(status, detail) {
    super(detail.replace(/^(etcdserver|metastore): (mvcc: )?/, ''));
    this.status = status;
  }
}

/** @param {unknown} error @param {number} status */
export const hasStatus = (error, status) => error instanceof Refusal && error.status === status;

/** @param {Parameters} parameters */
export const query = (parameters) =>
  Object.entries(parameters)
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([name, value]) => `${name}=${encode(String(value))}`)
    .join('&');

/**
 * Returns the address of a resource.
 *
 * @param {string} route such as `kv/`
 * @param {Bytes} [name]
 * @param {Parameters} [parameters]
 */
export function address(route, name = '', parameters = {}) {
  // A browser would take these two names for steps in the path.
  const isDots = name === '.' || name === '..';
  const search = query(isDots ? { ...parameters, path: name } : parameters);
  return `../${route}${isDots ? '' : encode(name)}${search && '?'}${search}`;
}

/** Turns the fields with text or Base64 into bytes. @param {string} _ @param {any} json */
function withBytes(_, json) {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return json;
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => {
      if (name.endsWith('_base64')) return [name.replace('_base64', ''), atob(value)];
      return [name, BYTE_FIELDS.has(name) && typeof value === 'string' ? fromText(value) : value];
    }),
  );
}

/** @typedef {RequestInit & {headers?: Record<string, string>}} Options */

/** @param {{name: string, password: string}} login */
const basic = ({ name, password }) => `Basic ${btoa(fromText(`${name}:${password}`))}`;

/** Sends a request for the user, and throws a Refusal unless it succeeds. @param {string} url @param {Options} [options] */
export async function send(url, options = {}) {
  try {
    if (pending && REPORTS.test(url)) return await request(url, options, basic(pending));
    if (pending) await fetchToken(pending);
  } catch (error) {
    if (hasStatus(error, 400) || hasStatus(error, 401)) pending = undefined; // the password has changed
    throw error;
  }
  const token = sessionStorage.getItem(TOKEN);
  return request(url, options, token && `Bearer ${token}`);
}

/** @param {string} url @param {Options} options @param {string | null} [authorization] */
async function request(url, options, authorization) {
  const headers = { ...HEADERS, ...(authorization ? { authorization } : {}), ...options.headers };
  const isChange = options.method === 'PUT' || options.method === 'DELETE';
  const unanswered = (/** @type {string} */ cause) =>
    new Refusal(0, `${cause}${isChange ? ' The change may have been made.' : ''}`);
  // Without a cache, so that no value stays on the user's disk.
  const response = await fetch(url, { signal: changes.signal, ...options, headers, cache: 'no-store' }).catch(() => {
    throw unanswered('The member does not answer.');
  });
  const type = response.headers.get('content-type') ?? '';
  const isJson = type.includes('json');
  // The member answers with neither.
  if (type.includes('html') || (!isJson && GATEWAY_STATUSES.includes(response.status))) {
    throw unanswered(`A proxy has answered in place of the member, with the status ${response.status}.`);
  }
  if (response.ok) return response;
  const problem = isJson ? await response.json() : { detail: await response.text() };
  throw new Refusal(response.status, problem.detail || problem.message || `Status ${response.status}`);
}

/** @param {Response} response @returns {Promise<any>} */
export const json = async (response) => JSON.parse((await response.text()) || '{}', withBytes);

/** @param {string} url @param {AbortSignal} [signal] */
export const get = (url, signal) => send(url, { signal }).then(json);

/** Reads a report that must be current, and fails if the member hangs. @param {string} url @param {AbortSignal} signal */
export const report = (url, signal) => get(url, AbortSignal.any([signal, AbortSignal.timeout(REPORT_MILLIS_MAX)]));

/** Reads a page of a list. @param {string} url @param {AbortSignal} signal */
export async function list(url, signal) {
  const response = await send(url, { signal });
  const next = decode(response.headers.get('metastore-next') ?? '') || undefined;
  return { items: await json(response), complete: !response.headers.has('metastore-incomplete'), next };
}

/** @param {string} url @param {Parameters} form */
export const post = (url, form) =>
  send(url, {
    method: 'POST',
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: query(form),
  }).then(json);

/** @param {string} url @param {Record<string, string>} [headers] */
export const remove = (url, headers) => send(url, { method: 'DELETE', headers });

/** Returns null for a resource that does not exist. @param {unknown} error */
export function orNull(error) {
  if (hasStatus(error, 404)) return null;
  throw error;
}

/**
 * Reads a key. The member sends no value if it is still that of a known entry.
 *
 * @param {Bytes} key
 * @param {{revision?: number, signal?: AbortSignal, known?: Entry | null}} [options]
 * @returns {Promise<Entry | null>}
 */
export function readKey(key, { revision, signal, known } = {}) {
  const headers = known ? { 'if-none-match': `"${known.mod_revision}"` } : undefined;
  return send(address('kv/', key, { revision }), { signal, headers }).then(json, (error) =>
    hasStatus(error, 304) ? known : orNull(error),
  );
}

/**
 * Writes a value if the key still has a mod revision, and keeps its lease.
 *
 * @param {Bytes} key
 * @param {Bytes} value
 * @param {number} expected 0 if the key must not exist
 */
export async function compareAndSet(key, value, expected) {
  await send(address('kv/', key), {
    method: 'PUT',
    headers: expected ? { 'if-match': `"${expected}"` } : { 'if-none-match': '*' },
    body: toArray(value),
  });
}

export const hasToken = () => pending !== undefined || sessionStorage.getItem(TOKEN) !== null;

/** Forgets the login that this page has in memory. */
export function dropLogin() {
  pending = undefined;
  changes.abort();
  changes = new AbortController();
}

export function dropToken() {
  dropLogin();
  sessionStorage.removeItem(TOKEN);
}

/** Ends the token at the members and in the copies of this tab. Does not wait, because the member may hang. */
export function endToken() {
  const token = sessionStorage.getItem(TOKEN);
  dropToken();
  if (!token) return;
  signOuts.postMessage(token);
  // Nobody is there to see a failure. The token then expires, because no tab uses it any more.
  request('../session', { method: 'DELETE', keepalive: true, signal: null }, `Bearer ${token}`).catch(() => {});
}

/** Calls an action when another tab has ended the token of this one. @param {() => void} action */
export function onTokenEnded(action) {
  signOuts.addEventListener('message', ({ data }) => data === sessionStorage.getItem(TOKEN) && action());
}

/** Keeps a token for this tab. @param {{name: string, password: string}} login @param {Record<string, string>} [headers] */
async function fetchToken(login, headers) {
  const before = pending;
  const body = JSON.stringify(login);
  const { token } = await json(await request('../v3/auth/authenticate', { method: 'POST', body, headers }));
  if (pending !== before) return; // the user has signed out, or another request has got a token
  pending = undefined;
  sessionStorage.setItem(TOKEN, token);
}

/**
 * Signs in. Without a leader the user sees the reports at once, and the first other request gets the token.
 *
 * @param {string} name
 * @param {string} password
 */
export async function logIn(name, password) {
  const login = { name, password };
  try {
    await fetchToken(login, { 'grpc-metadata-hasleader': 'true' });
  } catch (error) {
    if (!(hasStatus(error, 503) || hasStatus(error, 504)) || name.includes(':')) throw error;
    await request('../session', {}, basic(login)).catch((refusal) => {
      // As for a login with a leader: the advice for the status 401 is to sign in.
      throw hasStatus(refusal, 401) ? new Refusal(400, refusal.message) : refusal;
    });
    dropToken();
    pending = login;
  }
}
