// The console of three members with TLS and authentication. The first takes client certificates.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { audit, button, call, link, members, open, repeating, see, visit } from './browser.js';

const [certified, second, third] = members;
const withCertificate = (user) => ({
  clientCertificates: [
    {
      origin: certified,
      certPath: join(process.env.CERTIFICATES, `${user}.crt`),
      keyPath: join(process.env.CERTIFICATES, `${user}.key`),
    },
  ],
});
const rootToken = async () =>
  (await (await call(third, 'POST', '/v3/auth/authenticate', { data: { name: 'root', password: 'root-secret' } })).json()).token;

async function signIn(page, user, password) {
  await page.getByLabel('User', { exact: true }).fill(user);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.keyboard.press('Enter');
}

before(async () => {
  for (const key of ['team/a/config', 'team/a/secret', 'team/b/config', 'shared/motd', 'vault/key']) {
    await call(third, 'PUT', `/kv/${key}`, { data: Buffer.from('first') });
  }
  await call(third, 'POST', '/roles?name=team-a');
  await call(third, 'POST', '/roles/team-a?access=readwrite&key=team/a/&prefix');
  await call(third, 'POST', '/roles/team-a?access=read&key=shared/&prefix');
  for (const [name, role] of [['root', 'root'], ['ann', 'team-a']]) {
    await call(third, 'POST', '/users', { form: { name, password: `${name}-secret` } });
    await call(third, 'POST', `/users/${name}?grant=${role}`);
  }
  await call(third, 'POST', '/v3/auth/enable', { data: {} });
  // A linearizable read, after which the second member knows that authentication is on.
  await call(second, 'GET', '/kv/shared/motd', { token: await rootToken() });
});

test('a user with a password sees and may change only what the roles permit', async (t) => {
  const page = await open(t, `${second}/ui/#/keys?key=shared/motd`);
  const addresses = [];
  page.on('request', (sent) => addresses.push(sent.url()));
  await signIn(page, 'ann', 'wrong');
  await see(page, 'invalid user ID or password');
  await audit(page, 'login');
  await signIn(page, 'ann', 'ann-secret');
  await see(page.locator('pre'), 'first');
  assert.equal(await page.getByRole('button', { name: /Edit|Delete/ }).count(), 0);

  const tree = page.getByRole('navigation', { name: 'Keys' });
  await link(tree, 'team/').click();
  await see(tree, 'secret');
  await see(page, 'You may not read all keys here');
  assert.doesNotMatch(await tree.innerText(), /vault|b\//);
  await audit(page, 'restricted');
  await visit(page, 'keys?key=vault/key');
  await see(page, 'Not permitted');

  await visit(page, 'keys?prefix=team/a/');
  await page.locator('.crumbs', { hasText: 'team/a/' }).waitFor();
  await button(page, 'Delete…').click();
  await button(page, 'Delete 2 keys').click();
  await link(page, 'Undo…').click();
  await button(page, 'Restore 2 keys').click();
  await see(page, 'Restored 2 keys');

  await visit(page, 'top');
  await see(page, 'This page needs the operation top');
  await link(page, 'Access').click();
  await see(page, 'Your permissions');
  assert.equal(await button(page, 'New user').count(), 0);
  await audit(page, 'own-access');
  const token = await page.evaluate(() => sessionStorage.getItem('metastore-token'));
  assert.deepEqual(addresses.filter((address) => address.includes(token) || address.includes('-secret')), []);
  await button(page, 'Sign out').click();
  await see(page, 'Sign in to MetaStore');
});

test('an edit outlasts the end of the session, and still meets its conflict', async (t) => {
  const page = await open(t, `${second}/ui/#/keys?key=team/a/config`);
  await signIn(page, 'ann', 'ann-secret');
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('mine');
  const token = await rootToken();
  await call(third, 'PUT', '/kv/team/a/config', { data: Buffer.from('theirs'), token });
  await call(third, 'POST', '/users/ann', { form: { password: 'new-secret' }, token });
  await see(page, 'Your session has ended');
  await signIn(page, 'ann', 'new-secret');
  await button(page, 'Review and save…').click();
  await see(page, 'Somebody has changed this key meanwhile');
  await see(page.locator('.line.added'), 'mine');
});

test('the page Top names callers by their tokens and their certificates', async (t) => {
  const page = await open(t, `${certified}/ui/#/top`, withCertificate('root'));
  const callers = page.getByRole('group', { name: 'Callers' });
  const read = async () => call(third, 'GET', '/kv/shared/motd', { token: await rootToken(), from: 'office' });
  await repeating(read, async () => {
    await see(callers, 'root@office via 127.0.0.1');
    await see(callers.getByRole('row', { name: 'on n1' }), 'root@127.0.0.1:');
    await see(page.getByRole('group', { name: 'Users' }), 'root');
  });
});

test('a client certificate signs an administrator in, who manages users and roles', async (t) => {
  const page = await open(t, `${certified}/ui/#/access`, withCertificate('root'));
  const dialog = page.getByRole('dialog');
  const fill = async (opener, fields, confirm) => {
    await opener.click();
    for (const [name, value] of Object.entries(fields)) await dialog.getByLabel(name, { exact: true }).fill(value);
    await button(dialog, confirm).click();
    await dialog.waitFor({ state: 'detached' });
  };
  const row = (name) => page.locator('tr', { has: page.locator('strong', { hasText: name }) });
  await fill(button(page, 'New role'), { Name: 'auditor' }, 'Add');
  await fill(button(row('auditor'), 'Permit…'), { Key: 'vault/' }, 'Permit');
  await fill(button(page, 'New user'), { Name: 'bob' }, 'Add');
  await fill(button(row('bob'), 'Grant…'), {}, 'Grant');
  await see(row('bob'), 'auditor');
  await button(row('auditor'), 'Allow…').click();
  await dialog.getByRole('radio', { name: /^top/ }).check();
  await audit(page, 'allow-operation');
  await button(dialog, 'Allow').click();
  await button(row('auditor'), 'Disallow…').waitFor();
  await audit(page, 'access');
  const monitor = await open(t, `${certified}/ui/#/top`, withCertificate('bob'));
  await see(monitor, 'All clients in the last');
  await monitor.close();
  await fill(button(row('auditor'), 'Disallow…'), {}, 'Disallow');

  const bob = await open(t, `${certified}/ui/#/keys?key=vault/key`, withCertificate('bob'));
  await see(bob.locator('pre'), 'first');
  await fill(button(row('auditor'), 'Revoke…'), {}, 'Revoke');
  await see(bob.locator('.pane'), 'Not permitted');
  await fill(button(row('bob'), 'Delete…'), {}, 'Delete');
  await see(bob, 'names no user of this cluster');

  await link(page, 'Cluster').click();
  await see(page, /The certificate of n2 for clients expires in \d+ days/);
  await see(page.locator('td'), / ago$/);
  await see(page.getByRole('row', { name: 'n1' }), 'CA expires soon');
  await audit(page, 'cluster-secured');
  process.kill(Number(process.env.PIDS.split(',')[2]), 'SIGKILL');
  await see(page, 'Member n3 does not answer');
  process.kill(Number(process.env.PIDS.split(',')[0]), 'SIGKILL');
  const stranger = await open(t, `${second}/ui/`);
  await see(stranger.locator('form').getByRole('alert'), 'The cluster has no quorum');
  await see(stranger, 'You can still sign in');
  assert.doesNotMatch(await stranger.locator('form').innerText(), /logins fail/);
  await audit(stranger, 'login-no-quorum');
});
