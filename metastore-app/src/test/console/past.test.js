// The console of one member with authentication, whose clock begins three hours ago.

import assert from 'node:assert/strict';
import { renameSync, writeFileSync } from 'node:fs';
import { before, test } from 'node:test';
import { audit, button, call, link, members, open, see, visit } from './browser.js';

const [member] = members;
const tokens = {};
const put = (user, key, value = 'on') => call(member, 'PUT', `/kv/${key}`, { data: Buffer.from(value), token: tokens[user] });

/** Moves the member's clock forward, to some minutes ago, and waits until the member has noticed. */
async function setClock(minutes) {
  writeFileSync(`${process.env.CLOCK}.next`, `-${minutes}m`);
  renameSync(`${process.env.CLOCK}.next`, process.env.CLOCK);
  const now = async () => (await (await call(member, 'GET', '/revision?at=now', { token: tokens.root })).json()).time;
  const wanted = Date.now() - minutes * 60_000;
  while (Date.parse(await now()) < wanted);
}

async function signedIn(t, user, place) {
  const page = await open(t, `${member}/ui/#/${place}`, { timezoneId: 'Asia/Tokyo' });
  await page.getByLabel('User', { exact: true }).fill(user);
  await page.getByLabel('Password', { exact: true }).fill('secret');
  await page.keyboard.press('Enter');
  return page;
}

before(async () => {
  await call(member, 'POST', '/roles?name=team');
  await call(member, 'POST', '/roles/team?access=readwrite&key=app/&prefix');
  const users = ['root', 'ann', 'bob', 'deploy'];
  for (const name of users) {
    await call(member, 'POST', '/users', { form: { name, password: 'secret' } });
    await call(member, 'POST', `/users/${name}?grant=${name === 'root' ? 'root' : 'team'}`);
  }
  await call(member, 'POST', '/v3/auth/enable', { data: {} });
  for (const name of users) {
    const login = await call(member, 'POST', '/v3/auth/authenticate', { data: { name, password: 'secret' } });
    tokens[name] = (await login.json()).token;
  }
  for (const key of ['flags/dark-mode', 'flags/new-search', 'routes/api', 'routes/web', 'services/cart', 'version']) {
    await put('deploy', `app/${key}`);
  }
  for (const key of ['database', 'limits', 'web']) await put('deploy', `app/config/${key}`);
  await setClock(42);
  await put('ann', 'app/config/web', 'replicas: 3');
  await put('ann', 'app/flags/new-search', 'off');
  await setClock(5);
});

test('one user deletes a prefix; another finds who and when, and restores it to a minute before', async (t) => {
  const bob = await signedIn(t, 'bob', 'keys?prefix=app/config/');
  await button(bob, 'Delete…').click();
  await button(bob, 'Delete 3 keys').click();
  await see(bob, 'No keys here');

  const ann = await signedIn(t, 'ann', 'keys?prefix=app/&view=history');
  const deletion = ann.locator('tr', { hasText: '3 deleted' });
  await see(deletion, 'bob');
  await see(deletion, /\d minutes ago/);
  await audit(ann, 'who-and-when');
  await ann.getByLabel('By', { exact: true }).fill('ann');
  await button(ann, 'Filter').click();
  await see(ann, 'No other changes match');
  assert.deepEqual(await ann.locator('td.who').allInnerTexts(), ['ann', 'ann']);

  await visit(ann, 'keys?prefix=app/config/&view=history');
  const shown = await deletion.locator('time').innerText();
  const earlier = new Date(Date.parse(`${shown}Z`) - 60_000).toISOString().slice(0, 19).replace('T', ' ');
  const answers = { '2 days ago': 'its oldest time is', [earlier]: `revision 12, as of ${earlier} in Asia/Tokyo` };
  for (const [typed, answer] of Object.entries(answers)) {
    await ann.getByLabel('At', { exact: true }).fill(typed);
    await button(ann, 'Browse').click();
    await see(ann, answer);
  }
  await link(ann, 'Restore this prefix…').click();
  await button(ann, 'Restore 3 keys').click();
  await see(ann, 'Restored 3 keys');
  await visit(ann, 'keys?key=app/config/web');
  await see(ann.locator('pre'), 'replicas: 3');
});

test('a lock shows who holds it, since the handover and not since the request', async (t) => {
  for (const [user, lease] of [['ann', 'a1'], ['bob', 'b2']]) {
    await call(member, 'POST', `/leases?ttl=36000&id=${lease}`, { token: tokens[user] });
    await put(user, `app/leader/${lease}?lease=${lease}`, `host-${lease}`);
  }
  const page = await signedIn(t, 'root', 'locks');
  const lock = page.locator('tr', { hasText: 'app/leader' });
  const holder = lock.locator('td').nth(1);
  await see(holder, 'ann');
  await see(holder, 'host-a1');
  await see(lock.locator('.queue'), 'bob');
  await audit(page, 'lock-holder');

  await call(member, 'DELETE', '/locks/app/leader?lease=a1', { token: tokens.ann });
  await see(holder, 'bob');
  const { versions } = await (await call(member, 'GET', '/history/app/leader/a1', { token: tokens.root })).json();
  assert.equal(await lock.locator('time').getAttribute('datetime'), versions[0].time);
});

test('the history of a deleted key is found as what fills the store', async (t) => {
  for (let i = 0; i < 3; i++) await put('ann', 'app/status:agent', 'x'.repeat(100_000));
  await call(member, 'DELETE', '/kv/app/status:agent', { token: tokens.ann });
  const page = await signedIn(t, 'root', 'locks');
  await see(page, 'app/leader');
  // The answer of a store that is too large to be measured unasked.
  await page.route(/usage\/$/, (route) => route.fulfill({ json: { keys: 0, complete: true, prefixes: [] } }));
  await visit(page, 'cluster');
  await button(page, 'Measure everything').click();
  await see(page.locator('.ranking li', { hasText: 'app/status:agent' }), '100 % history');
  await audit(page, 'largest-prefixes');
});
