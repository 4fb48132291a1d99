// A store that was restored from a snapshot with two versions of app/config. This file turns authentication on.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { audit, button, call, link, members, open, see, visit } from './browser.js';

const [member] = members;
const USER = 'operator-on-call';

test('a history marks the restore, and long revisions fit the window', async (t) => {
  for (const name of ['root', USER]) {
    await call(member, 'POST', '/users', { form: { name, password: 'secret' } });
    await call(member, 'POST', `/users/${name}?grant=root`);
  }
  await call(member, 'POST', '/v3/auth/enable', { data: {} });
  const login = await call(member, 'POST', '/v3/auth/authenticate', { data: { name: USER, password: 'secret' } });
  const { token } = await login.json();
  for (const value of ['three', 'four']) await call(member, 'PUT', '/kv/app/config', { data: Buffer.from(value), token });

  const page = await open(t, `${member}/ui/`);
  await page.getByLabel('User', { exact: true }).fill(USER);
  await page.getByLabel('Password', { exact: true }).fill('secret');
  await page.keyboard.press('Enter');
  await see(page.locator('header'), /Revision \d{13}/);
  for (const [place, label] of [['key=app/config', 'Versions'], ['prefix=app/', 'Changes']]) {
    await visit(page, `keys?${place}&view=history`);
    const table = page.getByRole('group', { name: label });
    await see(table.locator('tbody tr').nth(2), 'The store was restored to revision 3');
    assert.equal(await page.getByText('This is the whole history').count(), 0);
    assert.ok(await table.evaluate((box) => box.scrollWidth <= box.clientWidth), `${label} is cut off`);
  }
  assert.ok((await page.locator('header').boundingBox()).height < 60, 'the header wraps');
  await audit(page, 'restored');

  await link(page.locator('tbody tr').nth(1), 'Restore to before…').click();
  await button(page, 'Restore 1 key').click();
  await see(page, 'Restored 1 key');
  assert.equal(await (await call(member, 'GET', '/kv/app/config', { token })).text(), 'two');
});
