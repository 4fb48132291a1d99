// Keys and values are any bytes. The console keeps them as strings with one character for each
// byte, which compare and slice as the store does.

/** @typedef {string} Bytes */
/** @typedef {{text: string, escaped: boolean}} Piece */

const CHUNK = 8192;
// A byte order mark is part of the value.
const STRICT = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const NOT_ASCII =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;
// Controls, characters that are invisible or reorder text, and the stand-ins for invalid bytes.
const HIDDEN = /([\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]+)/u;
const HIDDEN_IN_LINES = /((?:(?![\n\t])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}])+)/u;
const STAND_IN = 0xdc00;

/** @param {Uint8Array} array @returns {Bytes} */
export function fromArray(array) {
  let bytes = '';
  for (let i = 0; i < array.length; i += CHUNK) {
    bytes += String.fromCharCode(...array.subarray(i, i + CHUNK));
  }
  return bytes;
}

/** @param {Bytes} bytes */
export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let i = 0; i < bytes.length; i++) array[i] = bytes.charCodeAt(i);
  return array;
}

/** @param {string} text @returns {Bytes} */
export const fromText = (text) => fromArray(new TextEncoder().encode(text));

/** Returns the text, or undefined if the bytes are not UTF-8. @param {Bytes} bytes */
export function toText(bytes) {
  try {
    return STRICT.decode(toArray(bytes));
  } catch {
    return undefined;
  }
}

/** @param {number} number @param {number} [digits] */
export const hex = (number, digits = 2) => number.toString(16).padStart(digits, '0');

/** Encodes bytes for a URL or a form. @param {Bytes} bytes */
export const encode = (bytes) => bytes.replace(/[^\w.~-]/g, (c) => `%${hex(c.charCodeAt(0))}`);

/** Decodes a part of a URL, which people may also have typed as text. @param {string} part */
export const decode = (part) =>
  fromText(part).replace(/%([0-9a-f]{2})/gi, (_, code) => String.fromCharCode(parseInt(code, 16)));

/** Returns the first key after all keys with a prefix; empty for no end. @param {Bytes} prefix */
export function prefixEnd(prefix) {
  let last = prefix.length - 1;
  while (last >= 0 && prefix[last] === '\xff') last--;
  return last < 0 ? '' : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}

/** Returns the folder of a key, with its slash. @param {Bytes} key */
export const folderOf = (key) => key.slice(0, key.lastIndexOf('/') + 1);

/** @param {string} character */
function escape(character) {
  const code = character.codePointAt(0) ?? 0;
  if (code >= STAND_IN && code <= STAND_IN + 0xff) return `\\x${hex(code - STAND_IN)}`;
  const short = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }[character];
  return short ?? (code < 0x80 ? `\\x${hex(code)}` : `\\u{${hex(code)}}`);
}

/** Decodes UTF-8, with a lone surrogate for each invalid byte. @param {Bytes} bytes */
export function toLenientText(bytes) {
  const standIns = (/** @type {Bytes} */ invalid) =>
    invalid.replace(/./g, (c) => String.fromCharCode(STAND_IN + c.charCodeAt(0)));
  return (
    toText(bytes) ??
    bytes.replace(NOT_ASCII, (part) => (part.length > 1 && toText(part)) || standIns(part))
  );
}

/**
 * Splits text into what can be shown and escapes for the rest.
 *
 * @param {string} text
 * @param {boolean} lines true to keep line feeds and tabs
 * @returns {Piece[]}
 */
export function pieces(text, lines) {
  return text
    .split(lines ? HIDDEN_IN_LINES : HIDDEN)
    .map((part, i) => ({ text: i % 2 ? [...part].map(escape).join('') : part, escaped: i % 2 > 0 }))
    .filter((piece) => piece.text);
}

/** Returns bytes as one short line, for titles and labels. @param {Bytes} bytes */
export const label = (bytes) =>
  pieces(toLenientText(bytes.slice(0, 200)), false)
    .map((piece) => piece.text)
    .join('');
