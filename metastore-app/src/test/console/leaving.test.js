// A user who leaves a tab leaves nothing in it. This file turns authentication on.

import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { button, call, members, open, see, visit } from './browser.js';

const [member] = members;
const pid = Number(process.env.PIDS);
let token;
const asRoot = (method, path, form) => call(member, method, path, { token, form });
const traces = (page) => page.evaluate(() => `${location.href} ${document.title} ${document.body.textContent}`);
const back = (page) => page.evaluate(() => history.back());

async function signIn(page, user) {
  await page.getByLabel('User', { exact: true }).fill(user);
  await page.locator('.login').getByLabel('Password', { exact: true }).fill('secret');
  await page.keyboard.press('Enter');
  await see(page.locator('.account'), user);
}

async function reading(t, user = 'ann') {
  const page = await open(t, `${member}/ui/#/keys?key=vault/payroll`);
  await signIn(page, user);
  await page.locator('pre').waitFor();
  return page;
}

async function saveAndGoOn(page, value) {
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill(value);
  await button(page, 'Review and save…').click();
  await button(page, 'Save').click();
  await see(page, /^Saved/);
  await visit(page, 'keys?key=vault/payroll&view=history');
}

async function whileStopped(check) {
  process.kill(pid, 'SIGSTOP');
  await check().finally(() => process.kill(pid, 'SIGCONT'));
}

before(async () => {
  await call(member, 'PUT', '/kv/vault/payroll', { data: Buffer.from('salaries') });
  for (const [name, access] of [['root'], ['ann', 'readwrite'], ['bob', 'write'], ['eve', 'read']]) {
    await asRoot('POST', '/users', { name, password: 'secret' });
    if (access) await asRoot('POST', `/roles?name=${name}`);
    if (access) await asRoot('POST', `/roles/${name}?access=${access}&key=vault/&prefix`);
    await asRoot('POST', `/users/${name}?grant=${name}`);
  }
  await call(member, 'POST', '/v3/auth/enable', { data: {} });
  const login = await call(member, 'POST', '/v3/auth/authenticate', { data: { name: 'root', password: 'secret' } });
  ({ token } = await login.json());
});

test('signing out needs no answer of the member', async (t) => {
  const page = await reading(t);
  await whileStopped(async () => {
    await button(page, 'Sign out').click({ noWaitAfter: true });
    await see(page, 'Sign in to MetaStore');
    assert.doesNotMatch(await traces(page), /vault|salaries/);
  });
});

test('signing out also signs out a copy of the tab', async (t) => {
  const page = await reading(t);
  const [copy] = await Promise.all([page.waitForEvent('popup'), page.evaluate(() => void window.open(location.href))]);
  await see(copy.locator('pre'), 'salaries');
  await button(page, 'Sign out').click();
  await see(copy, 'Sign in to MetaStore');
  assert.doesNotMatch(await traces(copy), /vault|salaries/);
});

test('Back does not bring back the page of a user who has signed out', async (t) => {
  const page = await reading(t);
  // Headless Chromium keeps no pages for Back, so the test sends the events of that cache.
  const transition = (type) => page.evaluate((name) => dispatchEvent(new PageTransitionEvent(name, { persisted: true })), type);
  await transition('pagehide');
  assert.doesNotMatch(await page.evaluate(() => document.body.textContent), /vault|salaries/);
  await transition('pageshow');
  await see(page.locator('pre'), 'salaries');
  await page.goto(`${member}/ui/`);
  await button(page, 'Sign out').click();
  await back(page);
  await page.waitForURL(/#\/keys$/, { waitUntil: 'commit' });
  await see(page, 'Sign in to MetaStore');
  assert.doesNotMatch(await traces(page), /vault|salaries/);
});

test('the next user finds no trace, and is offered no key that cannot be saved', async (t) => {
  const page = await reading(t);
  await saveAndGoOn(page, 'raised');
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('unsaved');
  await button(page, 'Sign out').click();
  await button(page, 'Discard it and sign out').click();
  await signIn(page, 'bob');
  await see(page, 'Your user may read no keys');
  assert.equal(await button(page, 'New key').count(), 0);
  assert.ok(await page.evaluate(() => dispatchEvent(new Event('beforeunload', { cancelable: true }))));
  await page.goBack();
  await page.waitForURL(/#\/keys$/);
  assert.doesNotMatch(await traces(page), /payroll|unsaved/);
});

test('a user who signs in after the session of another finds no trace either', async (t) => {
  const page = await reading(t);
  await saveAndGoOn(page, 'lowered');
  await asRoot('POST', '/users/ann', { password: 'secret' });
  await see(page, 'Your session has ended');
  await signIn(page, 'bob');
  await see(page, 'Your user may read no keys');
  await page.waitForFunction(() => document.title.startsWith('Keys'));
  assert.doesNotMatch(await traces(page), /payroll/);
});

test('the results of a search go with the permission', async (t) => {
  const page = await reading(t, 'eve');
  await visit(page, 'keys?q=pay');
  await see(page, '1 found');
  await asRoot('POST', '/users/eve?revoke=eve');
  await page.getByText('vault/payroll').waitFor({ state: 'detached' });
});

test('a password that is too long is refused with the limit', async () => {
  const body = new URLSearchParams({ password: 'x'.repeat(100) });
  const answer = await fetch(`${member}/users/bob`, { method: 'POST', body, headers: { authorization: `Bearer ${token}` } });
  assert.equal(answer.status, 400);
  assert.match(await answer.text(), /72 bytes/);
});
