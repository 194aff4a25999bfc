// Importing this lets a test advance the clocks and timers of the real nodes in its process.
import { subscribe } from 'node:diagnostics_channel';
import { setTimeout as delay } from 'node:timers/promises';
import { clock } from '../../daemon/adapters/runtime/clock.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import { shift } from './shifted-date.ts';

/** Shorter than the time between two heartbeats. */
const STEP_MS = 4_000;
const SAMPLE_MS = 8;

const timers = new Set<{ at: number; readonly ms: number; readonly run: () => void }>();
const requests = new Set<unknown>();
const monotonic = () => performance.now() + shift.ms;
/** After a jump, periodic work waits until the nodes have heard each other again, as they would have all the time. */
let heldFromMs = Number.POSITIVE_INFINITY;

Object.assign(clock, {
  monotonic,
  after(ms: number, run: () => void) {
    const timer = { at: monotonic() + ms, ms, run };
    timers.add(timer);
    return () => void timers.delete(timer);
  },
});
setInterval(fire, SAMPLE_MS / 2).unref();
subscribe('undici:request:create', (message) => requests.add(Object(message).request));
for (const end of ['headers', 'error'])
  subscribe(`undici:request:${end}`, (message) => requests.delete(Object(message).request));

function fire(): void {
  const due = [...timers].filter(({ at, ms }) => at <= monotonic() && ms < heldFromMs);
  for (const timer of due.sort((a, b) => a.at - b.at)) if (timers.delete(timer)) timer.run();
}

/** Resolves when no HTTP request is open and the process is idle, so that a step causes no timeout. */
async function untilIdle(): Promise<void> {
  for (;;) {
    const before = performance.eventLoopUtilization();
    await delay(SAMPLE_MS);
    if (requests.size === 0 && performance.eventLoopUtilization(before).utilization < 0.25) return;
  }
}

async function step(ms: number): Promise<void> {
  shift.ms += ms;
  fire();
  await untilIdle();
}

/** Lets the time pass without a gap, as fast as the nodes follow. */
export async function runUntil(what: string, isDone: () => unknown, limitMs = 20 * MINUTE_MS): Promise<void> {
  for (const end = monotonic() + limitMs; !(await isDone()); await step(STEP_MS))
    if (monotonic() > end) throw new Error(`waited ${limitMs / MINUTE_MS} simulated minutes for ${what}`);
}

/** Skips time. Each timer that was due meanwhile fires once. */
export async function jump(ms: number, isConnected: () => boolean): Promise<void> {
  await untilIdle();
  // A work queue sets its timer for the time that remains, which is a little less than the period.
  heldFromMs = MINUTE_MS - 1_000;
  await step(ms);
  await runUntil('the nodes to connect', isConnected);
  // Until each has announced its health again.
  for (const ms of [STEP_MS, STEP_MS, STEP_MS]) await step(ms);
  heldFromMs = Number.POSITIVE_INFINITY;
  await step(0);
}
