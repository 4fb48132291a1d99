// The page Quotas, on one member. The last test turns authentication on.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { audit, button, call, link, members, open, see, visit } from './browser.js';

const [member] = members;
const MARKUP = '<img src=x onerror=alert(1)>/';
const put = (key, bytes) => call(member, 'PUT', `/kv/${key}`, { data: Buffer.alloc(bytes, 'x') });
const quotas = async () => (await call(member, 'GET', '/quotas')).json();

async function add(page, fields) {
  await button(page, 'New quota').click();
  for (const [name, text] of Object.entries(fields)) await page.getByRole('textbox', { name }).fill(text);
  await button(page, 'Add').click();
}

test('a quota is added, fills up, refuses an edit, is changed and is removed', async (t) => {
  const page = await open(t, `${member}/ui/#/quotas`);
  const dialog = page.getByRole('dialog');
  await see(page, 'No quotas');
  await add(page, { Prefix: 'shop/', Bytes: '10 pages', Keys: '100' });
  await see(dialog, 'must be a size such as');
  await audit(page, 'quota-dialog');
  await dialog.getByRole('textbox', { name: 'Bytes' }).fill('10001');
  await button(page, 'Add').click();
  const row = page.getByRole('row', { name: 'shop/' });
  await see(row, 'of 9.8 KiB');

  for (const bytes of [4900, 4900]) await put('shop/cart', bytes);
  await see(row, 'nearly full');
  await call(member, 'POST', '/quotas/%ff%0a?keys=1');
  await put('%ff%0aa', 1);
  await add(page, { Prefix: MARKUP, Bytes: '2GiB' });
  await see(page.getByRole('row', { name: MARKUP }), 'of 2.0 GiB');
  await see(page.getByRole('row', { name: '\\xff\\n' }), /^full$/);
  await audit(page, 'quotas');
  const wide = page.viewportSize();
  await page.setViewportSize({ width: 380, height: 760 });
  assert.ok(await page.locator('.table').evaluate((table) => table.scrollWidth <= table.clientWidth), 'buttons are cut off');
  await page.setViewportSize(wide);
  await add(page, { Prefix: 'shop/', Keys: '1' });
  await see(dialog, 'This prefix has a quota');
  await button(page, 'Cancel').click();

  await link(page, 'Cluster').click();
  await see(page, 'The prefix shop/ uses 98 % of its quota of bytes');
  await see(page, 'raise the quota on the page Quotas');
  await visit(page, 'keys?key=shop/cart');
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('y'.repeat(200));
  await button(page, 'Review and save…').click();
  await button(page, 'Save').click();
  await see(dialog, 'Quota exceeded: the prefix');
  await see(dialog, /may hold 9.8 KiB and has 9.\d KiB .* needs \d+ B; .* on the page Quotas/);
  await audit(page, 'quota-exceeded');
  await button(page, 'Cancel').click();

  await link(page.locator('header nav'), 'Quotas').click();
  await button(row, 'Change…').click();
  await dialog.getByRole('textbox', { name: 'Keys' }).fill('');
  await button(page, 'Change').click();
  await see(row, 'no limit');
  const changed = (await quotas()).find((quota) => quota.prefix === 'shop/');
  assert.deepEqual([changed.bytes_max, changed.keys_max], [10001, undefined]);
  const binary = page.getByRole('row', { name: '\\xff\\n' });
  await button(binary, 'Remove…').click();
  await button(page, 'Remove').click();
  await binary.waitFor({ state: 'detached' });
  assert.deepEqual((await quotas()).map((quota) => quota.prefix), [MARKUP, 'shop/']);
});

test('a form writes back no limit that somebody else has changed', async (t) => {
  await call(member, 'POST', '/quotas/race/?bytes=1MiB&keys=10');
  t.after(() => call(member, 'DELETE', '/quotas/race/'));
  const page = await open(t, `${member}/ui/#/quotas`);
  const row = page.getByRole('row', { name: 'race/' });
  const limits = async () =>
    (await quotas()).filter(({ prefix }) => prefix === 'race/').map((quota) => [quota.bytes_max, quota.keys_max]);
  await button(row, 'Change…').click();
  await page.getByRole('textbox', { name: 'Keys' }).fill('11');
  await page.keyboard.press('Escape');
  await call(member, 'POST', '/quotas/race/?bytes=2MiB');
  await see(row, 'of 2.0 MiB');
  await button(row, 'Change…').click();
  await page.getByRole('textbox', { name: 'Keys' }).fill('12');
  assert.equal(await page.getByRole('textbox', { name: 'Bytes' }).inputValue(), '2MiB');
  await page.route(/quotas\/race/, (route) => call(member, 'POST', '/quotas/race/?bytes=3MiB').then(() => route.continue()));
  await button(page, 'Change').click();
  await see(row, 'of 12');
  assert.deepEqual(await limits(), [[3 << 20, 12]]);
});

test('a quota that fills up is shown in the header and at its folder, and a refusal stands alone and in sight', async (t) => {
  const success = [...Array(60).keys()].map((i) => ({ request_put: { key: btoa(`small/${i}`) } }));
  const { header } = await (await call(member, 'POST', '/v3/kv/txn', { data: { success } })).json();
  await call(member, 'DELETE', '/kv/small/?prefix');
  await put('small/a', 1);
  await call(member, 'POST', '/quotas/small/?bytes=100000&keys=1');
  t.after(() => call(member, 'DELETE', '/quotas/small/'));
  const page = await open(t, `${member}/ui/#/keys?key=small/a`, { viewport: { width: 1366, height: 650 } });
  for (const text of ['fits', 'y'.repeat(100_000)]) {
    await button(page, 'Edit').click();
    await page.getByLabel('Value').fill(text);
    await button(page, 'Review and save…').click();
    await button(page, 'Save').click();
    await see(page, text === 'fits' ? /^Saved/ : 'Quota exceeded');
  }
  assert.equal(await page.getByText(/^Saved/).count(), 0);
  await button(page, 'Cancel').click();
  await button(page, 'Discard').click();

  await visit(page, `keys?prefix=small/&restore=${header.revision}`);
  await button(page, 'Restore 61 keys').click();
  await see(page.getByRole('dialog'), 'Quota exceeded');
  await page.getByRole('group', { name: 'Keys that differ' }).waitFor();
  const [refusal, dialog] = await Promise.all([page.getByRole('alert').boundingBox(), page.getByRole('dialog').boundingBox()]);
  assert.ok(refusal.y >= dialog.y && refusal.y + refusal.height <= dialog.y + dialog.height, 'the refusal is cut off');
  await button(page, 'Cancel').click();
  await see(page, 'The quota of small/ is full');
  await see(page.locator('header .state.warning'), 'A quota is full');
});

test('a role gets all keys only by an explicit choice', async (t) => {
  await call(member, 'POST', '/roles?name=wide');
  const page = await open(t, `${member}/ui/#/access`);
  const row = page.getByRole('row', { name: 'wide' });
  await button(row, 'Permit…').click();
  await button(page, 'Permit').click();
  await see(page, 'Type a key, or choose');
  await page.getByRole('radio', { name: 'All keys of the store' }).check();
  await button(page, 'Permit').click();
  await see(row, /^all keys$/);
  await button(row, 'Revoke…').click();
  await button(page, 'Revoke').click();
  await see(row, 'none');
});

test('a team sees no draft of a foreign key, and its own quota, which it cannot change', async (t) => {
  await call(member, 'POST', '/roles?name=shop');
  await call(member, 'POST', '/roles/shop?access=readwrite&key=shop/&prefix');
  for (const name of ['root', 'shop']) {
    await call(member, 'POST', '/users', { form: { name, password: 'secret' } });
    await call(member, 'POST', `/users/${name}?grant=${name}`);
  }
  await call(member, 'PUT', '/kv/vault', { data: Buffer.from('secret value') });
  const page = await open(t, `${member}/ui/#/keys?key=vault`);
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('secret draft');
  await call(member, 'POST', '/v3/auth/enable', { data: {} });
  await page.getByLabel('User', { exact: true }).fill('shop');
  await page.getByLabel('Password', { exact: true }).fill('secret');
  await page.keyboard.press('Enter');
  await see(page.locator('.account'), 'shop');
  assert.equal(await page.locator('textarea').count(), 0);
  await link(page.locator('header nav'), 'Quotas').click();
  await see(page.getByRole('row', { name: 'shop/' }), 'of 9.8 KiB');
  assert.equal(await page.getByText('You have unsaved text').count(), 0);
  assert.equal(await page.getByRole('row').count(), 2);
  assert.equal(await page.getByRole('button', { name: /New quota|Change|Remove/ }).count(), 0);
});
