// The console behind a proxy without TLS, where a browser does not say which page calls.
// The member knows the name store.example.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { test } from 'node:test';
import { button, call, members, open, see } from './browser.js';

const [member] = members;
const put = (key, value) => call(member, 'PUT', `/kv/${key}`, { data: Buffer.from(value) });
const read = async (key) => (await call(member, 'GET', `/kv/${key}`)).text();
/** The header Host as nginx sends it: by default, and with $host. */
const HOSTS = { replaced: () => new URL(member).host, 'without its port': (host) => host.split(':')[0] };

async function listen(t, serve) {
  const server = createServer(serve).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return server.address().port;
}

const proxy = (t, hostOf) =>
  listen(t, (sent, answer) => {
    const headers = { ...sent.headers, host: hostOf(sent.headers.host) };
    const passed = request(member + sent.url, { method: sent.method, headers }, (reply) =>
      reply.pipe(answer.writeHead(reply.statusCode, reply.headers)),
    );
    sent.pipe(passed.on('error', () => answer.destroy()));
  });

for (const [form, hostOf] of Object.entries(HOSTS)) {
  test(`with the host ${form}, the console saves, and a foreign page gets nothing`, async (t) => {
    await put('proxied', 'old');
    const port = await proxy(t, hostOf);
    const store = `http://store.example:${port}`;
    const page = await open(t, `${store}/ui/#/keys?key=proxied`);
    await button(page, 'Edit').click();
    await page.getByLabel('Value').fill('new');
    await button(page, 'Review and save…').click();
    await button(page, 'Save').click();
    await see(page, /^Saved/);

    const foreign = await page.context().newPage();
    const other = await listen(t, (_, answer) => answer.end());
    for (const name of ['store.example', 'page.example']) {
      await foreign.goto(`http://${name}:${other}/`);
      const answered = await foreign.evaluate(async (url) => {
        const claim = { 'metastore-origin': url };
        const write = { method: 'POST', headers: claim, body: `{"key":"${btoa('proxied')}"}` };
        const calls = [
          fetch(`${url}/kv/proxied`),
          fetch(`${url}/ui/main.js`),
          fetch(`${url}/kv/proxied`, { headers: claim }),
          fetch(`${url}/kv/proxied`, { method: 'PUT', body: 'foreign' }),
          fetch(`${url}/kv/proxied`, { method: 'DELETE' }),
          fetch(`${url}/v3/kv/put`, write),
        ];
        const blind = fetch(`${url}/v3/kv/put`, { ...write, mode: 'no-cors' });
        return (await Promise.allSettled([blind, ...calls])).slice(1).filter(({ status }) => status === 'fulfilled').length;
      }, store);
      assert.equal(answered, 0);
    }

    // A name that the member does not know may have been rebound.
    await foreign.goto(`http://page.example:${port}/ui/`);
    await see(foreign, /add http:\/\/page.example(:\d+)? to --cors/);
    const rebound = await foreign.evaluate(async () => (await fetch('/kv/proxied', { method: 'PUT', body: 'rebound' })).status);
    assert.equal(rebound, 421);
    assert.equal(await read('proxied'), 'new');
  });
}

test('the error page of a proxy becomes a sentence', async (t) => {
  const page = await open(t, `${member}/ui/#/keys`);
  const errorPage = { status: 502, contentType: 'text/html', body: '<html><h1>Bad Gateway</h1></html>' };
  await page.route(/locks/, (route) => route.fulfill(errorPage));
  await page.getByRole('link', { name: 'Locks' }).click();
  await see(page.getByRole('alert'), 'A proxy has answered in place of the member, with the status 502');
  assert.doesNotMatch(await page.getByRole('alert').innerText(), /<h1>/);
});
