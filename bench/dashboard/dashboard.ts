import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import { asObject } from '../../lib/json.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { openBrowser } from '../../test/support/browser.ts';
import { exampleWebhooks, postWebhook } from '../../test/support/github.ts';
import { showLargeMesh } from '../../test/support/large-mesh.ts';
import { waitFor } from '../../test/support/wait-for.ts';

export interface DashboardReport {
  readonly case: 'dashboard';
  readonly events: number;
  readonly nodes: number;
  /** From the request for the page until it shows the newest events. */
  readonly firstViewMs: number;
  /** Longest frame while somebody scrolls through all events, types a filter, and does both in the list of nodes. */
  readonly longestFrameMs: { readonly scroll: number; readonly filter: number; readonly nodes: number };
  /** Resident memory that the orchestrator takes more once a browser shows the page, and once it has read all events. */
  readonly memoryMib: { readonly open: number; readonly allRead: number };
}

const NODES = 500;
const AT_ONCE = 64;
const PAUSE_MS = 10_000;
const WAIT_MS = 60_000;

const role = (name: DevNode['role']): DevNode => {
  return { name, role: name, cluster: 'test', region: 'test', generals: [], preferredPort: 0 };
};

/** Measures the page in Chromium before a node that has many events, in a mesh that seems to have many nodes. */
export async function runDashboard({ events }: { readonly events: number }): Promise<DashboardReport> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-dashboard-'));
  const mesh = await DevMesh.prepare({
    dir,
    nodes: [role('aggregator'), role('orchestrator')],
    preferPorts: false,
    env: {},
    launcher: await releasedDaemon(),
    // Each event ends with its decision.
    overrides: {
      ingest: { rate: { perSource: 1_000_000, burst: 1_000_000 } },
      routing: { defaults: false },
      routes: [{ name: 'nobody', match: {}, generals: [] }],
    },
  });
  const browser = await openBrowser();
  try {
    mesh.startAll();
    await mesh.waitUntilReady();
    await fill(mesh, events);
    const memoryBefore = await memoryOf(mesh);
    const page = await browser.newPage({ viewport: { width: 1_600, height: 900 } });
    await showLargeMesh(page, NODES);
    const url = `http://127.0.0.1:${mesh.node('orchestrator').dashboardPort}/ui`;
    const began = performance.now();
    await page.goto(`${url}/events`);
    await page.locator('.rows li').first().waitFor();
    const firstViewMs = Math.round(performance.now() - began);
    await rest();
    const memoryOpen = await memoryOf(mesh);
    const scroll = await scrollThrough(page, events);
    const filter = await longestFrame(page, () => page.getByRole('searchbox').first().pressSequentially('hello world'));
    await rest();
    const memoryMib = { open: memoryOpen - memoryBefore, allRead: (await memoryOf(mesh)) - memoryBefore };
    await page.goto(`${url}/mesh`);
    await page.getByText(`${NODES} nodes, `).waitFor();
    const nodes = await longestFrame(page, async () => {
      for (let at = 0; at < 20; at += 1) await page.mouse.wheel(0, 600);
      await page.evaluate('scrollTo(0, 0)');
      await page.getByRole('button', { name: 'Show names' }).first().click();
      await page.getByRole('searchbox').pressSequentially('node-7');
    });
    return {
      case: 'dashboard',
      events,
      nodes: NODES,
      firstViewMs,
      longestFrameMs: { scroll, filter, nodes },
      memoryMib,
    };
  } finally {
    await browser.close();
    await mesh.stop();
    await rm(dir, { recursive: true, force: true });
  }
}

async function fill(mesh: DevMesh, events: number): Promise<void> {
  const [webhook] = exampleWebhooks().filter(({ event }) => event === 'issues');
  if (webhook === undefined) throw new Error('there is no example of an issue');
  let sent = 0;
  const send = async () => {
    while (sent < events) {
      const number = ++sent;
      const payload = asObject(webhook.payload);
      const issue = { ...asObject(payload.issue), number, title: `Issue ${number}` };
      await postWebhook(mesh.url('aggregator'), mesh.secret, { ...webhook, payload: { ...payload, issue } });
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, send));
  const isDone = async () => {
    const status = await mesh.status('orchestrator');
    return status.events.total >= events && status.events.open === 0;
  };
  await waitFor('all events to be decided', isDone, WAIT_MS);
  await rest();
}

/** V8 returns memory that it no longer needs after a while. */
function rest(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
}

/** Scrolls until all events are loaded, as fast as a person can. */
function scrollThrough(page: Page, events: number): Promise<number> {
  return longestFrame(page, async () => {
    const loaded = page.getByText(`${events.toLocaleString('en')} events loaded`);
    while (!(await loaded.isVisible())) await page.mouse.wheel(0, 5_000);
  });
}

/** Returns the longest time between two frames while something is done, in milliseconds. */
async function longestFrame(page: Page, act: () => Promise<unknown>): Promise<number> {
  await page.evaluate(`{
    let last = performance.now();
    globalThis.longest = 0;
    globalThis.isWatched = true;
    requestAnimationFrame(function look(now) {
      globalThis.longest = Math.max(globalThis.longest, now - last);
      last = now;
      if (globalThis.isWatched) requestAnimationFrame(look);
    });
  }`);
  await act();
  return Math.round(Number(await page.evaluate('globalThis.isWatched = false, globalThis.longest')));
}

/** Without pages of the store's files, which the system takes back whenever it needs them. */
async function memoryOf(mesh: DevMesh): Promise<number> {
  const status = await readFile(`/proc/${mesh.pids.orchestrator}/status`, 'utf8');
  return Math.round(Number(/RssAnon:\s+(\d+)/.exec(status)?.[1]) / 1_024);
}
