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
  await visit(page, 'keys?key=shop/cart');
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('y'.repeat(200));
  await button(page, 'Review and save…').click();
  await button(page, 'Save').click();
  await see(dialog, 'Quota exceeded: the prefix');
  await see(dialog.locator('code'), 'metastore quota set');
  await audit(page, 'quota-exceeded');
  await button(page, 'Cancel').click();

  await link(page, 'Quotas').click();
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

test('a team sees its own quota, and cannot change it', async (t) => {
  await call(member, 'POST', '/roles?name=shop');
  await call(member, 'POST', '/roles/shop?access=readwrite&key=shop/&prefix');
  for (const name of ['root', 'shop']) {
    await call(member, 'POST', '/users', { form: { name, password: 'secret' } });
    await call(member, 'POST', `/users/${name}?grant=${name}`);
  }
  await call(member, 'POST', '/v3/auth/enable', { data: {} });
  const page = await open(t, `${member}/ui/#/quotas`);
  await page.getByLabel('User', { exact: true }).fill('shop');
  await page.getByLabel('Password', { exact: true }).fill('secret');
  await page.keyboard.press('Enter');
  await see(page.getByRole('row', { name: 'shop/' }), 'of 9.8 KiB');
  assert.equal(await page.getByRole('row').count(), 2);
  assert.equal(await page.getByRole('button', { name: /New quota|Change|Remove/ }).count(), 0);
});
