// What a restricted user is told, and the events. drafts.test.js has added root. The last test kills two members.

import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { audit, button, call, link, members, open, see, visit } from './browser.js';

const [first] = members;
const events = (page) => page.getByRole('list', { name: 'Events' });

async function signedIn(t, place, password = 'secret') {
  const page = await open(t, `${first}/ui/#/${place}`);
  await page.getByLabel('User', { exact: true }).fill('ann');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.keyboard.press('Enter');
  return page;
}

before(async () => {
  const login = await call(first, 'POST', '/v3/auth/authenticate', { data: { name: 'root', password: 'secret' } });
  const { token } = await login.json();
  await call(first, 'POST', '/roles?name=team', { token });
  await call(first, 'POST', '/roles/team?access=readwrite&key=team/&prefix', { token });
  await call(first, 'POST', '/users', { form: { name: 'ann', password: 'secret' }, token });
  await call(first, 'POST', '/users/ann?grant=team', { token });
  await call(first, 'POST', '/leases?ttl=3600&id=a1', { token });
  await call(first, 'PUT', '/kv/locks/backup/a1?lease=a1', { data: Buffer.from(''), token });
  for (const action of ['ACTIVATE', 'DEACTIVATE']) {
    await call(first, 'POST', '/v3/maintenance/alarm', { data: { action, alarm: 'NOSPACE' }, token });
    const wanted = action === 'ACTIVATE' ? 'an alarm refuses writes' : 'alarm disarmed';
    while ((await (await call(first, 'GET', '/events', { token })).text()).split(wanted).length <= members.length);
  }
});

test('no page tells a restricted user that there is nothing', async (t) => {
  const page = await signedIn(t, 'locks');
  await see(page, 'No locks that you may see');
  await audit(page, 'restricted-locks');
  const pages = {
    leases: 'No leases that you may see',
    keys: 'No keys that you may read',
    'keys?q=backup': 'No key that you may read matches',
    cluster: 'Other keys are not counted',
  };
  for (const [place, text] of Object.entries(pages)) {
    await visit(page, place);
    await see(page, text);
  }
});

test('names and paths in events stay text', async (t) => {
  const page = await signedIn(t, 'locks');
  await see(page, 'No locks');
  const member = '<img src=x onerror=alert(1)>';
  const description = `No snapshot saved (directory: /backups/\x1b\u202e<b>${'long'.repeat(60)}</b>).`;
  const event = { time: new Date().toISOString(), member, severity: 'critical', description };
  const missing = [{ member, reason: 'does not answer, so its events are missing' }];
  await page.route(/events\?/, (route) => route.fulfill({ json: { events: [event], more: false, missing } }));
  await link(page, 'Cluster').click();
  await see(events(page), member);
  await see(events(page), '/backups/\\x1b\\u{202e}<b>');
  assert.equal(await page.locator('main :is(img, b)').count(), 0);
  await events(page).scrollIntoViewIfNeeded();
  await audit(page, 'events-hostile');
});

test('the events of all members are merged, and a user signs in to read them without a quorum', async (t) => {
  const page = await signedIn(t, 'cluster');
  await button(page, 'Show older events').click();
  for (const name of ['n1', 'n2', 'n3']) await see(events(page).locator('li', { hasText: `${name} has started.` }), name);
  await events(page).scrollIntoViewIfNeeded();
  await audit(page, 'events');

  for (const pid of process.env.PIDS.split(',').slice(1)) process.kill(Number(pid), 'SIGKILL');
  await see(page, 'Member n3 does not answer, so its events are missing');
  const needsLeader = { method: 'POST', body: '{}', headers: { 'grpc-metadata-hasleader': 'true' } };
  while ((await fetch(`${first}/v3/kv/range`, needsLeader)).status !== 503);
  await see(await signedIn(t, 'cluster', 'wrong'), 'invalid user ID or password');
  const late = await signedIn(t, 'cluster');
  await see(events(late), 'n1 has started.');
  assert.doesNotMatch(await late.evaluate(() => JSON.stringify([sessionStorage, localStorage])), /secret|Basic/);
});
