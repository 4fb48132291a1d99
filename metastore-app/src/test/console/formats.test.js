// The functions that turn bytes into text, without a browser.

import assert from 'node:assert/strict';
import { test } from 'node:test';

// The console's folder has no package.json, so Node.js detects that these are modules.
import { decode, encode, fromText, label, prefixEnd, toText } from '../../main/resources/io/metastore/app/console/core/bytes.js';
import { fromHex, parseJson, toHex, toJson, toYaml } from '../../main/resources/io/metastore/app/console/core/formats.js';

const EVERY_BYTE = String.fromCharCode(...Array(256).keys());

test('every byte survives an address and the hex editor', () => {
  assert.equal(decode(encode(EVERY_BYTE)), EVERY_BYTE);
  assert.equal(fromHex(toHex(EVERY_BYTE)), EVERY_BYTE);
  assert.equal(fromHex('0a f'), undefined);
  assert.equal(fromText(toText('\xef\xbb\xbfa')), '\xef\xbb\xbfa');
  assert.deepEqual(['a/', 'a\xff', '\xff'].map(prefixEnd), ['a0', 'b', '']);
});

test('invisible characters and invalid bytes become escapes', () => {
  assert.equal(label(`${fromText('ü\u202e\n')}\xff\xed\xa0\x80`), 'ü\\u{202e}\\n\\xff\\xed\\xa0\\x80');
});

test('JSON keeps its numbers and repeated names', () => {
  const tree = parseJson('{"a":9007199254740993,"a":[1.10,{"b":"no","c":"x"},[]]}');
  assert.equal(toJson(tree).replace(/\s/g, ''), '{"a":9007199254740993,"a":[1.10,{"b":"no","c":"x"},[]]}');
  assert.equal(toYaml(tree), 'a: 9007199254740993\na:\n  - 1.10\n  - b: "no"\n    c: x\n  - []');
  assert.equal(parseJson('['.repeat(5000) + ']'.repeat(5000)), undefined);
});
