// Chromium and the cluster that ConsoleIT has started.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import axe from 'axe-core';
import { chromium, request } from 'playwright-core';

const PATIENCE_MILLIS = Number(process.env.PATIENCE_MILLIS ?? 120_000);
const WIDE = { width: 1280, height: 760 };
const NARROW = { width: 380, height: 760 };

export const members = process.env.MEMBERS.split(',');

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ['--host-resolver-rules=MAP *.example 127.0.0.1', '--no-proxy-server'],
  ignoreDefaultArgs: ['--disable-back-forward-cache'],
});
const http = await request.newContext({ ignoreHTTPSErrors: true, timeout: PATIENCE_MILLIS });
after(() => Promise.all([browser.close(), http.dispose()]));

/** Calls the HTTP API as another client, and repeats what an election has refused. */
export async function call(member, method, path, { data, form, token, from } = {}) {
  const headers = token ? { authorization: `Bearer ${token}` } : {};
  if (from) headers['x-forwarded-for'] = from;
  const deadline = Date.now() + PATIENCE_MILLIS;
  for (;;) {
    const response = await http.fetch(member + path, { method, data, form, headers });
    if (response.status() === 503 && Date.now() < deadline) continue;
    assert.ok(response.ok(), `${method} ${path}: ${await response.text()}`);
    return response;
  }
}

/** Repeats a call until the checks have ended, because the page Top forgets old calls. */
export async function repeating(action, checks) {
  let ended = false;
  const repeat = async () => {
    while (!ended) await Promise.all([action(), setTimeout(200)]);
  };
  await Promise.all([repeat(), checks().finally(() => (ended = true))]);
}

/** Opens a tab of a new profile. The test fails if the page throws, alerts or breaks its policy. */
export async function open(t, address, options = {}) {
  const context = await browser.newContext({ viewport: WIDE, ignoreHTTPSErrors: true, ...options });
  context.setDefaultTimeout(PATIENCE_MILLIS);
  const page = await context.newPage();
  const faults = [];
  page.on('pageerror', (error) => faults.push(error.stack));
  page.on('dialog', (dialog) => faults.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
  page.on('console', (message) => /Content.Security.Policy|Trusted/i.test(message.text()) && faults.push(message.text()));
  page.on('request', (sent) => new URL(sent.url()).origin === new URL(address).origin || faults.push(sent.url()));
  t.after(async () => {
    await context.close();
    assert.deepEqual(faults, []);
  });
  await page.goto(address);
  return page;
}

/** Goes to an address of the console without loading it again. */
export const visit = (page, fragment) => page.evaluate((hash) => location.assign(hash), `#/${fragment}`);
export const see = (scope, text) => scope.getByText(text).filter({ visible: true }).first().waitFor();
export const button = (scope, name) => scope.getByRole('button', { name, exact: true });
export const link = (scope, name) => scope.getByRole('link', { name }).first();

/** Checks the page with axe in both themes, and that it fits a narrow window. */
export async function audit(page, name) {
  await page.getByText('Loading…').first().waitFor({ state: 'hidden' });
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  const photograph = (variant) =>
    process.env.SCREENSHOTS && page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${variant}.png`) });
  for (const colorScheme of ['dark', 'light']) {
    await page.emulateMedia({ colorScheme });
    await photograph(colorScheme);
    const { violations } = await page.evaluate(() => window.axe.run({ resultTypes: ['violations'], preload: false }));
    const findings = violations.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`);
    assert.deepEqual(findings, [], `${name}, ${colorScheme}`);
  }
  await page.setViewportSize(NARROW);
  await photograph('narrow');
  const width = await page.evaluate(() => document.documentElement.scrollWidth);
  await page.setViewportSize(WIDE);
  assert.ok(width <= NARROW.width, `${name} is ${width} pixels wide`);
}
