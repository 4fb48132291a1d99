// Long lists, on one member without authentication.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { button, call, link, members, open, see, visit } from './browser.js';

const [member] = members;
const numbers = (count, first = 0) => [...Array(count).keys()].map((i) => first + i);
const putAll = (puts) => call(member, 'POST', '/v3/kv/txn', { data: { success: puts.map((put) => ({ request_put: put })) } });
const rows = (page) => page.locator('tbody tr');

async function grant(ids, ttl) {
  const grantOne = (id) => fetch(`${member}/leases?ttl=${ttl}&id=${id.toString(16)}`, { method: 'POST' });
  for (let i = 0; i < ids.length; i += 100) {
    const granted = ids.slice(i, i + 100).map(grantOne);
    assert.ok((await Promise.all(granted)).every((answer) => answer.ok));
  }
}

test('locks and leases have pages and a search, also among many leases', async (t) => {
  await grant([0x7777], 7200);
  await putAll([
    ...numbers(110, 100).map((i) => ({ key: btoa(`lock é+${i}/7777`), lease: 0x7777 })),
    { key: btoa('a key without a lease/7777') },
  ]);
  const page = await open(t, `${member}/ui/#/keys`);
  for (const more of [0, 1000]) {
    await grant(numbers(more, 0x1000), 3600);
    await visit(page, 'locks');
    await see(page, '+199');
    assert.equal(await rows(page).count(), 100);
    await link(page, 'Next page').click();
    await see(page, '+209');
    assert.equal(await rows(page).count(), 10);
    await page.getByLabel('Search locks').fill('+150');
    await page.keyboard.press('Enter');
    await see(page, '+150');
    assert.equal(await rows(page).count(), 1);
    await visit(page, 'leases');
    await see(rows(page), more ? '1063' : '7777');
  }
  await link(page, 'Next page').click();
  await see(rows(page).first(), '1064');
  await page.getByLabel('Search leases').fill('LOCK');
  await page.keyboard.press('Enter');
  await see(rows(page), '7777');
  assert.equal(await rows(page).count(), 1);
});

test('the tree reveals a key of a later page, and a deleted key leaves the results of a search', async (t) => {
  await putAll(numbers(120, 100).map((i) => ({ key: btoa(`far/${i}/key`) })));
  const page = await open(t, `${member}/ui/#/keys?key=far/215/key`);
  const tree = page.getByRole('navigation', { name: 'Keys' });
  await see(tree.locator('[aria-current]'), /^key$/);
  await button(tree, 'Show more').first().click();
  await see(tree, '199/');
  await button(tree, 'Show more').first().click();
  await see(tree, '214/');
  assert.equal(await tree.getByText('215/').count(), 1);

  await visit(page, 'keys?q=far/21');
  await link(tree, 'far/215/key').click();
  await button(page, 'Delete…').click();
  await button(page, 'Delete 1 key').click();
  await see(tree, '9 found');
  assert.equal(await tree.getByText('far/215').count(), 0);
});

test('Try again also recovers the tree of a past revision', async (t) => {
  const revision = (await call(member, 'PUT', '/kv/earlier', { data: Buffer.from('x') })).headers()['metastore-revision'];
  const page = await open(t, `${member}/ui/#/quotas`);
  const tree = page.getByRole('navigation', { name: 'Keys' });
  await page.route(/revision=/, (route) => route.abort());
  await visit(page, `keys?at=${revision}`);
  await see(tree, 'The member does not answer');
  await see(page.locator('.pane'), 'The member does not answer');
  await page.unroute(/revision=/);
  await button(page.locator('.pane'), 'Try again').click();
  await see(tree, 'earlier');
});
