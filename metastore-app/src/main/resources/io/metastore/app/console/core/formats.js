// Views of a value. JSON is laid out from its tokens, so that long numbers, escapes and repeated
// names stay as they are stored.

import { fromText, hex, label, toText } from './bytes.js';

/** @import {Bytes} from './bytes.js' */
/** @typedef {string | {open: string, items: {name?: string, node: Node}[]}} Node */

const DEPTH_MAX = 64;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[^\s{}[\],:]+/g;
const HEX_COLUMNS = 16;

/** Returns the tree of a JSON text; undefined if it is none. @param {string} text */
export function parseJson(text) {
  const tokens = text.matchAll(JSON_TOKEN);
  const next = () => tokens.next().value?.[0] ?? '';
  /** @param {string} token @param {number} depth @returns {Node} */
  function node(token, depth) {
    if (token !== '{' && token !== '[') return token;
    if (depth > DEPTH_MAX) throw new RangeError('nested too deeply');
    const items = [];
    for (let first = next(); first !== '}' && first !== ']'; first = next()) {
      const name = token === '{' ? first : undefined;
      items.push({ name, node: node(name ? next() : first, depth + 1) });
    }
    return { open: token, items };
  }
  try {
    JSON.parse(text);
    return node(next(), 0);
  } catch {
    return undefined;
  }
}

/** @param {Node} node @param {string} [indent] @returns {string} */
export function toJson(node, indent = '') {
  if (typeof node === 'string') return node;
  const inner = `${indent}  `;
  const close = node.open === '{' ? '}' : ']';
  const lines = node.items.map(
    (item) => `${inner}${item.name ? `${item.name}: ` : ''}${toJson(item.node, inner)}`,
  );
  return lines.length ? `${node.open}\n${lines.join(',\n')}\n${indent}${close}` : node.open + close;
}

/** Drops the quotes of a string that no reader of YAML takes for more. @param {string} token */
const plain = (token) =>
  /^"[a-z_/][\w./-]*"$/i.test(token) && !/^"(y|n|yes|no|on|off|true|false|null)"$/i.test(token)
    ? token.slice(1, -1)
    : token;

/** @param {Node} node @param {string} [indent] @returns {string} */
export function toYaml(node, indent = '') {
  if (typeof node === 'string') return plain(node);
  if (node.items.length === 0) return toJson(node);
  const inner = `${indent}  `;
  const lines = node.items.map(({ name, node: child }) => {
    const isBlock = typeof child !== 'string' && child.items.length > 0;
    const lead = name ? `${plain(name)}:${isBlock ? `\n${inner}` : ' '}` : '- ';
    return lead + toYaml(child, inner);
  });
  return lines.join(`\n${indent}`);
}

/** @param {string} text */
export const looksLikeYaml = (text) =>
  /^(---\r?\n|#.*\r?\n){0,20}(- )?[\w.-]+:\s/.test(text) && text.trimEnd().includes('\n');

/** Returns the bytes as pairs of digits, in rows. @param {Bytes} bytes */
export const toHex = (bytes) =>
  bytes
    .replace(/./gs, (c, i) => hex(c.charCodeAt(0)) + ((i + 1) % HEX_COLUMNS ? ' ' : '\n'))
    .trimEnd();

/** Returns the bytes of pairs of digits; undefined for other text. @param {string} text */
export function fromHex(text) {
  const digits = text.replace(/\s/g, '');
  return digits.length % 2 || /[^0-9a-f]/i.test(digits)
    ? undefined
    : digits.replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16)));
}

/** Returns rows with an offset, the digits and the ASCII characters. @param {Bytes} bytes */
export function hexDump(bytes) {
  const rows = [];
  for (let at = 0; at < bytes.length; at += HEX_COLUMNS) {
    const row = bytes.slice(at, at + HEX_COLUMNS);
    rows.push(`${hex(at, 6)}  ${toHex(row).padEnd(3 * HEX_COLUMNS)} ${row.replace(/[^ -~]/g, '.')}`);
  }
  return rows.join('\n');
}

/** Returns the leading protobuf fields that have a length, by number. @param {Bytes} message */
function fields(message) {
  /** @type {Record<number, Bytes>} */
  const found = {};
  for (let at = 0; message.charCodeAt(at) % 8 === 2; ) {
    const field = message.charCodeAt(at++) >> 3;
    let length = 0;
    for (let unit = 1, more = true; more && at < message.length; unit *= 128) {
      more = message.charCodeAt(at) > 127;
      length += (message.charCodeAt(at++) % 128) * unit;
    }
    found[field] = message.slice(at, at + length);
    at += length;
  }
  return found;
}

/**
 * Names an object of Kubernetes. Its protobuf form is "k8s", a zero byte, and a message whose first
 * field has the API version and the kind.
 *
 * @param {Bytes} value
 * @returns {string | undefined}
 */
export function kubernetesKind(value) {
  if (value.startsWith('k8s:enc:')) return 'encrypted object';
  if (value.startsWith('k8s\0')) {
    const type = fields(fields(value.slice(4))[1] ?? '');
    return type[2] && `${label(type[2])} · ${label(type[1] ?? '')}`;
  }
  try {
    const { apiVersion, kind } = value.includes('"apiVersion"') ? JSON.parse(value) : {};
    const isObject = typeof apiVersion === 'string' && typeof kind === 'string';
    return isObject ? `${label(kind)} · ${label(apiVersion)}` : undefined;
  } catch {
    return undefined;
  }
}

/** @typedef {'lf' | 'crlf' | 'hex'} Notation */

/** The forms in which a value is edited. @type {Record<Notation, (text: string) => Bytes | undefined>} */
export const PARSERS = { lf: fromText, crlf: (text) => fromText(text.replaceAll('\n', '\r\n')), hex: fromHex };

/**
 * Returns a value as text for an editor. A text field turns every line ending into a line feed, so
 * it gets only values that come back from it unchanged.
 *
 * @param {Bytes} value
 * @returns {{notation: Notation, text: string}}
 */
export function notate(value) {
  const text = toText(value);
  if (text !== undefined && !text.includes('\0')) {
    if (!text.includes('\r')) return { notation: 'lf', text };
    if (!/\r(?!\n)|(?<!\r)\n/.test(text)) return { notation: 'crlf', text: text.replaceAll('\r\n', '\n') };
  }
  return { notation: 'hex', text: toHex(value) };
}
