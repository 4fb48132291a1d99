// Measures the time to the console's first screen. For a member with --max-txn-ops=5000:
//
//   node first-screen.js URL fill    writes a million keys in 20 folders of 50 folders each
//   node first-screen.js URL         opens the console with an empty cache, several times

import { chromium } from 'playwright-core';

const [url, task] = process.argv.slice(2);
const KEYS = 1_000_000;
const BATCH = 5000;
const RUNS = 5;

async function fill() {
  const value = btoa('v'.repeat(100));
  for (let first = 0; first < KEYS; first += BATCH) {
    const success = Array.from({ length: BATCH }, (_, i) => first + i).map((n) => ({
      request_put: { key: btoa(`kind-${Math.floor(n / 50_000)}/group-${Math.floor(n / 1000)}/item-${n}`), value },
    }));
    const response = await fetch(`${url}/v3/kv/txn`, { method: 'POST', body: JSON.stringify({ success }) });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
  }
}

async function measure() {
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium-headless-shell' });
  for (let run = 0; run < RUNS; run++) {
    const page = await browser.newPage();
    await page.goto(url, { waitUntil: 'commit' });
    const drawn = await page.waitForFunction(
      () => document.querySelector('.tally') && document.querySelector('tbody tr') && performance.now(),
    );
    const files = await page.evaluate(() =>
      performance
        .getEntries()
        .filter((entry) => entry.name.includes('/ui/') && entry.decodedBodySize)
        .map((entry) => entry.decodedBodySize),
    );
    const bytes = files.reduce((sum, size) => sum + size);
    console.log(`${Math.round(await drawn.jsonValue())} ms, ${files.length} files, ${bytes} bytes`);
    await page.close();
  }
  await browser.close();
}

await (task === 'fill' ? fill() : measure());
