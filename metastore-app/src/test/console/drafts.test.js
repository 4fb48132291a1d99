// Typed text outlasts everything but a click on Discard. This file turns authentication on.

import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { audit, button, call, link, members, open, see, visit } from './browser.js';

const [first] = members;
const TYPED = 'ten minutes of typing';
const put = (key, value) => call(first, 'PUT', `/kv/${key}`, { data: Buffer.from(value) });
const value = (page) => page.getByLabel('Value', { exact: true });
/** Returns true if the page would make the browser ask before a reload. */
const asksBeforeLeaving = (page) => page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));

async function editing(t, key, options) {
  await put(key, 'old');
  const page = await open(t, `${first}/ui/#/keys?key=${key}`, options);
  await button(page, 'Edit').click();
  await value(page).fill(TYPED);
  return page;
}

async function signIn(page, user) {
  await page.getByLabel('User', { exact: true }).fill(user);
  await page.locator('.login').getByLabel('Password', { exact: true }).fill('secret');
  await page.keyboard.press('Enter');
  await see(page.locator('.account'), user);
}

before(() => put('app/other', 'another value'));

test('an edit outlasts the tree, other pages, Back and a change of its key, also on a phone', async (t) => {
  const page = await editing(t, 'app/config', { viewport: { width: 380, height: 760 } });
  await link(page.getByRole('navigation', { name: 'Keys' }), 'other').click();
  await see(page.locator('pre'), 'another value');
  await see(page, 'You have unsaved text');
  await audit(page, 'unsaved');
  await page.goBack();
  assert.equal(await value(page).inputValue(), TYPED);
  assert.equal(await page.getByText('You have unsaved text').count(), 0);

  for (const place of ['keys?key=app/config&at=2', 'keys?prefix=app/', 'nowhere', 'locks']) {
    await visit(page, place);
    await link(page, 'Go on editing app/config').click();
    assert.equal(await value(page).inputValue(), TYPED);
  }
  await link(page, 'Leases').click();
  await put('app/config', 'theirs');
  await link(page, 'Go on editing').click();
  await button(page, 'Review and save…').click();
  await see(page, 'Somebody has changed this key meanwhile');
  await button(page, 'Save over it').click();
  await see(page.locator('pre'), TYPED);
  assert.equal(await asksBeforeLeaving(page), false);
});

test('a reload asks first, on any page, until the text is discarded', async (t) => {
  const page = await editing(t, 'app/reload');
  await link(page, 'Locks').click();
  await see(page, 'You have unsaved text');
  page.removeAllListeners('dialog');
  const asked = page.waitForEvent('dialog').then((dialog) => dialog.dismiss().then(() => dialog.type()));
  await page.evaluate(() => void setTimeout(() => location.reload()));
  assert.equal(await asked, 'beforeunload');
  await link(page, 'Go on editing').click();
  assert.equal(await value(page).inputValue(), TYPED);
  await button(page, 'Discard').click();
  assert.equal(await asksBeforeLeaving(page), false);
});

test('a new key keeps its name, and text that is typed during a save is not lost', async (t) => {
  const page = await open(t, `${first}/ui/#/keys?prefix=app/`);
  const name = page.getByRole('textbox', { name: /^Key/ });
  await button(page, 'New key').click();
  await name.fill('fresh');
  await link(page, 'All keys').click();
  await link(page, 'Go on with the new key in app/').click();
  assert.equal(await name.inputValue(), 'fresh');

  await value(page).fill('reviewed');
  await page.route(/diff/, (route) => value(page).fill(TYPED).then(() => route.continue()), { times: 1 });
  await button(page, 'Review and save…').click();
  await button(page, 'Save').click();
  await see(page, /^Saved/);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.equal(await value(page).inputValue(), TYPED);
});

test('an edit and a form outlast a login, and another user does not see them', async (t) => {
  const page = await editing(t, 'app/login');
  for (const name of ['root', 'bob']) {
    await call(first, 'POST', '/users', { form: { name, password: 'secret' } });
    await call(first, 'POST', `/users/${name}?grant=root`);
  }
  await call(first, 'POST', '/v3/auth/enable', { data: {} });
  const endSession = async (user) => {
    const login = await call(first, 'POST', '/v3/auth/authenticate', { data: { name: 'root', password: 'secret' } });
    await call(first, 'POST', `/users/${user}`, { form: { password: 'secret' }, token: (await login.json()).token });
    await see(page, 'Your session has ended');
  };
  await signIn(page, 'bob');
  assert.equal(await value(page).inputValue(), TYPED);
  await button(page, 'Discard').click();
  await button(page, 'Edit').click();
  await value(page).fill('only for bob');

  await link(page, 'Access').click();
  await button(page, 'New role').click();
  await page.getByLabel('Name').fill('auditors');
  await endSession('bob');
  await signIn(page, 'root');
  await button(page, 'New role').click();
  assert.equal(await page.getByLabel('Name').inputValue(), '');
  assert.equal(await page.getByText('You have unsaved text').count(), 0);
  await endSession('root');
  await signIn(page, 'bob');
  await button(page, 'New role').click();
  assert.equal(await page.getByLabel('Name').inputValue(), 'auditors');
  await button(page, 'Cancel').click();
  await link(page, 'Go on editing').click();
  assert.equal(await value(page).inputValue(), 'only for bob');
});

test('signing out ends the token on every member', async (t) => {
  const page = await open(t, `${first}/ui/`);
  await signIn(page, 'bob');
  const headers = { authorization: `Bearer ${await page.evaluate(() => sessionStorage.getItem('metastore-token'))}` };
  // A read of a key waits until the member has applied the log.
  const status = async (member, path) => (await fetch(`${member}/${path}`, { headers })).status;
  const statuses = () =>
    Promise.all(members.map((member) => status(member, 'kv/app/other').then(() => status(member, 'session'))));
  assert.deepEqual(await statuses(), [200, 200, 200]);
  await Promise.all([page.waitForResponse((answer) => answer.request().method() === 'DELETE'), button(page, 'Sign out').click()]);
  assert.deepEqual(await statuses(), [401, 401, 401]);
});
