// Slips, lost answers and unusual values, on one member without authentication.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { audit, button, call, link, members, open, see, visit } from './browser.js';

const [member] = members;
const put = async (key, value) =>
  Number((await call(member, 'PUT', `/kv/${key}`, { data: Buffer.from(value) })).headers()['metastore-revision']);
const read = async (key) => (await call(member, 'GET', `/kv/${key}`)).body();
const at = (t, place, options) => open(t, `${member}/ui/#/${place}`, options);

async function putMany(prefix) {
  const success = [...Array(120).keys()].map((i) => ({ request_put: { key: btoa(`${prefix}${i}`) } }));
  await call(member, 'POST', '/v3/kv/txn', { data: { success } });
}

async function create(page, name, enter) {
  await visit(page, 'keys?prefix=new/');
  await button(page, 'New key').click();
  await page.getByRole('textbox', { name: /^Key/ }).fill(name);
  await enter();
  await button(page, 'Review and save…').click();
}

async function saveNew(page, name, enter) {
  await create(page, name, enter);
  await button(page, 'Save').click();
  await page.waitForURL(new RegExp(`key=new/${name}`));
  return (await read(`new/${name}`)).toString('latin1');
}

/** Lets the next request of a method reach the member, and drops its answer. */
async function loseAnswer(page, method) {
  let lost = false;
  await page.route(/\/kv\//, async (route) => {
    if (lost || route.request().method() !== method) return route.fallback();
    lost = true;
    await route.fetch();
    return route.abort();
  });
}

test('a value keeps the bytes that were pasted, uploaded or copied', async (t) => {
  const page = await at(t, 'keys', { permissions: ['clipboard-read', 'clipboard-write'] });
  const paste = async () => {
    await page.getByLabel('Value').focus();
    await page.keyboard.press('Control+V');
  };
  await page.evaluate(() => navigator.clipboard.writeText('a\r\nb'));
  assert.equal(await saveNew(page, 'pasted', paste), 'a\r\nb');
  await page.evaluate(() => navigator.clipboard.writeText(''));
  await page.locator('pre').selectText();
  await page.keyboard.press('Control+C');
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), 'a\r\nb');

  await page.evaluate(() => navigator.clipboard.writeText('c\nd'));
  await button(page, 'Edit').click();
  await page.keyboard.press('Control+A');
  await paste();
  await button(page, 'Review and save…').click();
  await button(page, 'Save').click();
  await see(page.locator('pre'), 'c');
  assert.equal(`${await read('new/pasted')}`, 'c\nd');

  const chosen = async () => {
    await page.getByLabel('Value').fill('a\nb');
    for (const format of ['Text with CRLF', 'Hex']) await page.getByLabel('Format').selectOption(format);
    assert.equal(await page.getByLabel('Value, in hex').inputValue(), '61 0d 0a 62');
    await page.getByLabel('Value').fill('ff');
    await page.getByLabel('Format').selectOption('Text with LF');
    await see(page, 'These bytes are no text');
    assert.equal(await page.getByLabel('Format').inputValue(), 'hex');
  };
  assert.equal(await saveNew(page, 'hex', chosen), '\xff');
  const upload = async () => {
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(page, 'Load a file…').click()]);
    await chooser.setFiles({ name: 'a', mimeType: '', buffer: Buffer.from([0, 0xfe, 13]) });
    await see(page, 'Value, in hex');
    await audit(page, 'upload');
  };
  assert.equal(await saveNew(page, 'file', upload), '\0\xfe\r');
  await create(page, 'empty', () => {});
  await see(page.getByRole('dialog'), 'The value is empty');
});

test('a save and a restore say that a key loses its lease', async (t) => {
  await call(member, 'POST', '/leases?ttl=3600&id=694d7a1694d7a1aa');
  const revision = await put('leased/a?lease=694d7a1694d7a1aa', 'up');
  const page = await at(t, 'leases', { viewport: { width: 360, height: 760 } });
  await button(page, 'Revoke…').waitFor();
  assert.ok(await page.locator('.table').evaluate((table) => table.scrollWidth <= table.clientWidth));
  await audit(page, 'long-lease');
  await visit(page, 'keys?key=leased/a');
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('down');
  await call(member, 'DELETE', '/leases/694d7a1694d7a1aa');
  await button(page, 'Review and save…').click();
  await see(page, 'The key will stay for good');
  await audit(page, 'lease-ended');
  await button(page, 'Cancel').click();
  await button(page, 'Discard').click();
  await visit(page, `keys?prefix=leased/&restore=${revision}`);
  await page.getByLabel('Include keys with a lease').click();
  await see(page, '1 key will stay for good');
  await audit(page, 'restore-leased');
});

test('Enter searches again', async (t) => {
  const page = await at(t, 'keys?q=needle');
  await see(page, 'No key matches');
  await put('hay/needle', '');
  await page.getByLabel('Search keys').press('Enter');
  await see(page.getByRole('navigation', { name: 'Keys' }), 'hay/needle');
});

test('a change whose answer was lost is no conflict', async (t) => {
  await put('lost/a', 'old');
  const page = await at(t, 'keys?key=lost/a');
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('new');
  const tries = [['PUT', 'Review and save…', 'Save', 'saved'], ['DELETE', 'Delete…', 'Delete 1 key', 'deleted']];
  for (const [method, opener, confirm, outcome] of tries) {
    await loseAnswer(page, method);
    await button(page, opener).click();
    await button(page, confirm).click();
    await see(page, 'The change may have been made');
    await button(page, confirm).click();
    await see(page, `is already ${outcome}`);
  }
});

test('a delete under way cannot be cancelled, and its undo names the key that it deletes', async (t) => {
  await putMany('many/');
  const page = await at(t, 'keys?prefix=many/');
  await page.clock.install();
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route(/prefix=true/, (route) => held.then(() => route.continue()), { times: 1 });
  await button(page, 'Delete…').click();
  await button(page, 'Delete 120 keys').waitFor();
  await page.clock.pauseAt(Date.now() + 60_000);
  await button(page, 'Delete 120 keys').click();
  await see(page, 'Working…');
  assert.ok(await button(page, 'Cancel').isDisabled());
  for (let i = 0; i < 2; i++) await page.keyboard.press('Escape');
  assert.ok(await page.getByRole('dialog').isVisible());
  await page.clock.runFor(15_000);
  await page.clock.resume();
  await see(page, 'The change may still be made');
  release();
  await see(page, 'Deleted 120 keys');
  await put('many/zzz', 'new');
  await link(page, 'Undo…').click();
  await see(page.getByRole('dialog').getByRole('row').nth(1), 'many/zzz');
  await audit(page, 'undo');
});

test('the largest prefixes look past a single key, and come back after an outage', async (t) => {
  for (const folder of ['a', 'b', 'c']) await putMany(`/registry/${folder}/`);
  await put('/single', '');
  const page = await at(t, 'locks');
  await page.route(/usage/, (route) => route.abort(), { times: 1 });
  await visit(page, 'cluster');
  await see(page.locator('.ranking').first(), '/registry/a/');
  await see(page, /Measured at \d/);
});

test('alarms, calls and times are in words of the reader', async (t) => {
  const { reporter } = await (await call(member, 'GET', '/cluster')).json();
  const alarm = (action) =>
    call(member, 'POST', '/v3/maintenance/alarm', { data: { action, memberID: `${BigInt(`0x${reporter}`)}`, alarm: 'NOSPACE' } });
  await alarm('ACTIVATE');
  t.after(() => alarm('DEACTIVATE'));
  const page = await at(t, 'cluster', { timezoneId: 'Europe/Berlin' });
  await see(page, 'Alarm NOSPACE of n1: puts are refused');
  await see(page.locator('.events'), 'The alarm NOSPACE of n1');
  await see(page.locator('.events code'), 'metastore status');
  await audit(page, 'alarm');
  await visit(page, 'top');
  await see(page, /Check of the session|State of the cluster|Busiest clients|Sizes of keys/);
  await visit(page, 'keys?view=history');
  await page.getByLabel('At', { exact: true }).fill('yesterday');
  await button(page, 'Browse').click();
  await see(page, /reach back to [\d-]+ 00:00:00:/);
});
