import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Locator, Request } from 'playwright-core';

/** Runs in the page: counts the clicks that reach any element. */
const COUNT_CLICKS = `globalThis.clicks = 0;
  document.onclick = () => void globalThis.clicks++;`;

/**
 * Clicks twice at one place, whatever is there by the second time, and fails unless only the first click counts.
 * Returns the requests that were sent meanwhile, except those that only read.
 */
export async function clickTwice(target: Locator, gapMs: number): Promise<string[]> {
  const page = target.page();
  await page.mouse.move(0, 0);
  await target.and(page.locator(':enabled')).hover();
  const box = (await target.boundingBox()) ?? assert.fail();
  const sent: string[] = [];
  const note = (request: Request) => {
    const { pathname } = new URL(request.url());
    if (request.method() !== 'GET' || pathname === '/v1/doctor') sent.push(pathname);
  };
  page.on('request', note);
  await page.evaluate(COUNT_CLICKS);
  // Events carry their time, like those of a real mouse, so a busy machine does not stretch the gap.
  const input = await page.context().newCDPSession(page);
  const startedAt = Date.now();
  const click = async (afterMs: number, driftPx: number) => {
    const place = { x: box.x + box.width / 2 + driftPx, y: box.y + box.height / 2 };
    const event = { ...place, timestamp: (startedAt + afterMs) / 1_000, button: 'left', clickCount: 1 } as const;
    for (const type of ['mousePressed', 'mouseReleased'] as const) {
      await input.send('Input.dispatchMouseEvent', { ...event, type });
    }
  };
  await click(0, 0);
  await delay(Math.max(0, startedAt + gapMs - Date.now()));
  await click(gapMs, 3);
  assert.equal(await page.evaluate('clicks'), 1, `clicks ${gapMs} ms apart on ${target}`);
  await input.detach();
  await page.mouse.move(0, 0);
  page.off('request', note);
  return sent;
}
