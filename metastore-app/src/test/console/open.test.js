// The console of three members without TLS and without authentication. The last test kills them.

import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { audit, button, call, link, members, open, repeating, see, visit } from './browser.js';

const [first, second] = members;
const put = async (key, value) =>
  Number((await call(second, 'PUT', `/kv/${key}`, { data: Buffer.from(value) })).headers()['metastore-revision']);
const read = async (key) => (await call(second, 'GET', `/kv/${key}`)).body();
const config = (replicas) =>
  JSON.stringify({
    image: 'shop/checkout:2.14.0',
    replicas,
    timeouts: { connect: '2s', request: '15s' },
    payments: { providers: ['card', 'invoice'], sandbox: false },
  });

before(async () => {
  for (const name of ['cart', 'catalog', 'search']) await put(`config/prod/${name}`, `replicas: 2\nname: "${name}"\n`);
  for (const replicas of [2, 3, 6]) await put('config/prod/checkout', config(replicas));
  await put('config/staging/checkout', config(1));
  await put('flags/dark-launch', 'true');
  await put('registry/pods/default/web', 'k8s\0\n\t\n\x02v1\x12\x03Pod\x12\x05\n\x03web');
  const puts = [...Array(120).keys()].map((i) => ({ request_put: { key: btoa(`jobs/${1000 + i}`), value: btoa('queued') } }));
  await call(second, 'POST', '/v3/kv/txn', { data: { success: puts } });
  for (const id of ['694d7a1', '694d7a2']) {
    await call(second, 'POST', `/leases?ttl=3600&id=${id}`);
    await put(`locks/backup/${id}?lease=${id}`, '');
  }
  await put('services/api/10.0.0.7?lease=694d7a1', 'up');
});

test('keys are browsed with the keyboard, searched, and shown live', async (t) => {
  const page = await open(t, first);
  const tree = page.getByRole('navigation', { name: 'Keys' });
  await link(tree, 'config/').focus();
  await audit(page, 'keys');
  await page.keyboard.press('ArrowRight');
  await see(tree, 'prod/');
  for (const key of ['ArrowDown', 'Enter']) await page.keyboard.press(key);
  await link(tree, 'checkout').click();
  await page.reload();
  await see(page, '"replicas": 6');
  await link(tree, 'checkout').waitFor();
  await audit(page, 'key');
  await button(page, 'YAML').click();
  await see(page, 'replicas: 6');

  await put('config/prod/checkout', config(7));
  await put('config/prod/mail', 'new');
  await see(page, 'replicas: 7');
  await see(tree, 'mail');

  await link(tree, 'jobs/').click();
  await button(tree, 'Show more').click();
  await see(tree, '1099');
  await visit(page, 'keys?key=registry/pods/default/web');
  await see(page, 'Pod · v1');
  await audit(page, 'binary');
  await visit(page, 'keys?key=services/api/10.0.0.7');
  await see(page, /(h|min|s) left/);

  await page.keyboard.press('/');
  await page.keyboard.type('INVOICE\n');
  await see(page, 'No key matches');
  await page.getByLabel('Also in values').click();
  await see(tree, 'config/staging/checkout');
  await audit(page, 'search');
});

test('a save shows the difference, and a conflict instead of overwriting', async (t) => {
  await put('edit/a?lease=694d7a1', 'host: a\r\nport: 1\r\n');
  const page = await open(t, `${first}/ui/#/keys?key=edit/a`);
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('host: a\nport: 2\n');
  await audit(page, 'editor');
  await button(page, 'Review and save…').click();
  await see(page.locator('.line.added'), 'port: 2');

  await put('edit/a?lease=694d7a1', 'host: b\r\nport: 1\r\n');
  await button(page, 'Save').click();
  await see(page, 'Somebody has changed this key meanwhile');
  await see(page.locator('.line.removed'), 'host: b');
  assert.equal(String(await read('edit/a')), 'host: b\r\nport: 1\r\n');
  await audit(page, 'conflict');
  await button(page, 'Save over it').click();
  await see(page, /^Saved/);
  const saved = await call(second, 'GET', '/kv/edit/a');
  assert.deepEqual([await saved.text(), saved.headers()['metastore-lease']], ['host: a\r\nport: 2\r\n', '694d7a1']);

  await visit(page, 'keys?prefix=edit/');
  await button(page, 'New key').click();
  await page.getByRole('textbox', { name: /^Key/ }).fill('größe');
  await page.getByLabel('Value').fill('1');
  await button(page, 'Review and save…').click();
  await button(page, 'Save').click();
  await page.waitForURL(/key=edit\/gr/);
  assert.equal(String(await read('edit/größe')), '1');
});

test('any two versions are compared, and one is restored', async (t) => {
  const revisions = [];
  for (const replicas of [1, 2, 3]) revisions.push(await put('past/a', `name: web\nreplicas: ${replicas}\n`));
  const page = await open(t, `${first}/ui/#/keys?key=past/a&view=history`);
  await page.getByLabel(`Compare from revision ${revisions[0]}`).click();
  await see(page.locator('.line.removed'), 'replicas: 1');
  await see(page.locator('.line.added'), 'replicas: 3');
  await audit(page, 'versions');
  await page.getByRole('link', { name: 'Restore…' }).last().click();
  await button(page, 'Restore 1 key').click();
  await see(page, 'Restored 1 key');
  assert.equal(String(await read('past/a')), 'name: web\nreplicas: 1\n');
});

test('a deleted prefix is found in the history and restored after a preview', async (t) => {
  const last = await put('jobs/1000', 'running');
  const page = await open(t, `${first}/ui/#/keys?prefix=jobs/`);
  await button(page, 'Delete…').click();
  await button(page, 'Delete 120 keys').click();
  await see(page, 'No keys here');
  await audit(page, 'empty');

  await visit(page, `keys?prefix=jobs/&at=${last}`);
  await see(page.locator('.pane'), '120 keys');
  await audit(page, 'past');
  await visit(page, `keys?prefix=jobs/&view=history&from=${last - 1}&to=${last}`);
  await see(page, '1 difference');
  await visit(page, 'keys?view=history');
  await see(page, '120 deleted');
  await audit(page, 'changes');
  await visit(page, 'keys?prefix=jobs/&view=history');
  await page.locator('.crumbs', { hasText: 'jobs/' }).waitFor();
  await link(page, 'Restore to before…').click();
  await button(page, 'Restore 120 keys').waitFor();
  await audit(page, 'restore');

  await put('jobs/1005', 'newer');
  await button(page, 'Restore 120 keys').click();
  await see(page, 'has changed since the preview');
  await see(page, 'Gets its old value');
  await button(page, 'Restore 120 keys').click();
  await see(page, 'Restored 120 keys');
  assert.deepEqual([String(await read('jobs/1000')), String(await read('jobs/1005'))], ['running', 'queued']);
});

test('keys and values stay text', async (t) => {
  const markup = '<img src=x onerror=alert(1)><script>alert(2)</script>';
  const binary = Buffer.from([0x61, 0xff, 0x00, 0x1b, 0x0d]);
  await put(`odd/${encodeURIComponent('<img src=x onerror=alert(1)>')}`, markup);
  await put('odd/%ff%00%1b%0a%e2%80%ae%26%23%3f+', binary);
  await put('odd/long', `${'x'.repeat(1 << 20)}END`);
  await put('?path=..', 'dots');
  const page = await open(t, `${first}/ui/#/keys?prefix=odd/`);
  const tree = page.getByRole('navigation', { name: 'Keys' });
  await link(tree, '<img src=x').click();
  await see(page.locator('pre'), markup);
  assert.equal(await page.locator('main :is(img, script)').count(), 0);

  await link(tree, '\\xff\\x00\\x1b\\n\\u{202e}&#?+').click();
  await see(page, '61 ff 00 1b 0d');
  await button(page, 'Text').click();
  await see(page, 'a\\xff\\x00\\x1b\\r');
  await audit(page, 'hostile');
  await button(page, 'Edit').click();
  await page.getByLabel('Value, in hex').fill('61 ff 00 fe');
  await button(page, 'Review and save…').click();
  await button(page, 'Save').click();
  await see(page, /^Saved/);
  assert.deepEqual([...(await read('odd/%ff%00%1b%0a%e2%80%ae%26%23%3f+'))], [0x61, 0xff, 0, 0xfe]);

  await link(tree, 'long').click();
  await button(page, 'Show all').click();
  await page.waitForFunction(() => document.querySelector('pre').textContent.endsWith('xEND'));
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), true);
  await tree.getByRole('link', { name: '..', exact: true }).click();
  await see(page.locator('pre'), 'dots');
});

test('leases and locks show holders and waiters', async (t) => {
  const page = await open(t, `${first}/ui/#/locks`);
  await see(page.locator('.queue'), '694d7a2');
  await audit(page, 'locks');
  await link(page, 'Leases').click();
  await see(page, 'services/api/10.0.0.7');
  await audit(page, 'leases');
  await button(page.locator('tr', { hasText: 'services/api' }), 'Revoke…').click();
  await button(page, 'Revoke').click();
  await link(page, 'Locks').click();
  await see(page, 'nobody');
  await see(page.locator('td'), '694d7a2');
});

test('the busiest caller and a watcher of another member are named, as text', async (t) => {
  const key = encodeURIComponent('<i>busy</i>');
  await put(key, 'x'.repeat(200_000));
  t.after(() => call(second, 'DELETE', `/kv/${key}`));
  const watching = new AbortController();
  t.after(() => watching.abort());
  const watch = await fetch(`${second}/kv/flags/?prefix&watch`, { signal: watching.signal });
  const page = await open(t, `${first}/ui/#/top`);
  const table = (name) => page.getByRole('group', { name });
  const flood = () => call(second, 'GET', `/kv/${key}`, { from: '<b>far</b>' });
  await repeating(flood, async () => {
    await link(page, 'Bytes').click();
    const busiest = table('Callers').getByRole('row').nth(1);
    for (const text of ['<b>far</b> via 127.0.0.1', 'on n2', 'Range <i>busy</i>']) await see(busiest, text);
    await see(table('Prefixes'), '<i>busy</i>');
    await see(table('Watches'), 'flags/');
    await audit(page, 'top');
  });
  assert.equal(watch.status, 200);
});

test('the end of the history is explained', async (t) => {
  const revision = await put('past/a', 'newest');
  await call(second, 'POST', '/v3/kv/compaction', { data: { revision } });
  const page = await open(t, `${first}/ui/#/keys?key=past/a&view=history`);
  await see(page, `Compaction has ended the history at revision ${revision}`);
  await see(page, 'metastore restore --from');
  await visit(page, 'keys?prefix=past/&at=2');
  await see(page.locator('.pane'), 'metastore restore --from');
  await see(page.locator('.pane'), `The oldest one left is ${revision}`);
  await audit(page, 'error');
});

test('a stopped replica is a note below a healthy cluster', async (t) => {
  const page = await open(t, `${first}/ui/#/leases`);
  const cluster = {
    reporter: 'b',
    health: 'healthy',
    problems: [],
    notes: [{ summary: 'Replica a does not answer', remedy: 'Start it.' }],
    alarms: [],
    members: [
      { id: 'a', name: 'a', client_urls: [], role: 'replica', health: 'unreachable' },
      { id: 'b', name: 'b', client_urls: [], role: 'leader', health: 'healthy' },
    ],
  };
  await page.route(`${first}/cluster`, (route) => route.fulfill({ json: cluster }));
  await visit(page, 'cluster');
  await see(page, 'The cluster is healthy');
  await see(page, '1 of 1');
  await see(page, '0 of 1');
  await see(page, 'Replica a does not answer');
  await see(page.getByRole('group', { name: 'Members' }).getByRole('row').last(), 'replica');
});

test('a member that hangs loses its verdict, and gets it back', async (t) => {
  const pid = Number(process.env.PIDS.split(',')[0]);
  const page = await open(t, `${first}/ui/#/cluster`);
  await see(page, 'The cluster is healthy');
  process.kill(pid, 'SIGSTOP');
  try {
    await page.getByText('The cluster is healthy').waitFor({ state: 'hidden' });
    await page.getByRole('list', { name: 'Events' }).waitFor({ state: 'hidden' });
    await see(page, 'The member does not answer');
    await audit(page, 'cluster-hangs');
  } finally {
    process.kill(pid, 'SIGCONT');
  }
  await see(page, 'The cluster is healthy');
});

test('the death of a member, and of the quorum, is at the top with a remedy', async (t) => {
  const pids = process.env.PIDS.split(',').map(Number);
  const page = await open(t, `${first}/ui/#/cluster`);
  await see(page, '3 of 3');
  await see(page.locator('header .state.healthy'), 'Revision');
  await see(page.locator('.badge'), 'leader');
  await see(page.locator('.ranking'), 'jobs/');
  await page.locator('polyline').first().waitFor({ state: 'attached' });
  await audit(page, 'cluster');

  process.kill(pids[2], 'SIGKILL');
  await see(page.getByRole('alert'), 'Member n3 does not answer');
  await see(page, 'Start it, or check the network');
  await see(page.locator('header .state.warning'), 'Degraded');
  await see(page.getByRole('row', { name: 'n3' }).locator('.badge'), 'voter');
  await see(page.getByRole('row', { name: 'n3' }), 'does not answer');
  await audit(page, 'cluster-trouble');
  await visit(page, 'top');
  await see(page.locator('.notice', { hasText: 'Its clients are missing' }), 'Member n3 does not answer');
  await visit(page, 'cluster');
  process.kill(pids[1], 'SIGKILL');
  await see(page.getByRole('alert').first(), 'The cluster has no quorum');
  await page.locator('.badge.follower').first().waitFor({ state: 'detached' });
  await see(page.locator('header .state.critical'), 'Critical');
  await audit(page, 'cluster-no-quorum');
  await page.setViewportSize({ width: 380, height: 760 });
  await visit(page, 'leases');
  await link(page.locator('header'), 'Critical').click();
  await see(page, '1 of 3');
  process.kill(pids[0], 'SIGKILL');
  await see(page, 'Not connected');
});
