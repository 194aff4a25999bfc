import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DashboardPage } from '../dashboard-page.ts';

const MAIN = join(import.meta.dirname, '../../../daemon/web/dashboard/page/main.tsx');

/** Checks each view that needs no id, and each of its tabs. The names come from the source, so no new view is missed. */
export async function checkEveryPage(view: DashboardPage, prefix: string): Promise<void> {
  const { page } = view;
  const [table] = /const LIST_VIEWS.*?^};/ms.exec(await readFile(MAIN, 'utf8')) ?? assert.fail('no LIST_VIEWS');
  const visited = new Set<string>();
  const visit = async (href: string) => {
    if (visited.has(href)) return;
    visited.add(href);
    await page.goto(new URL(href, page.url()).href);
    await view.checkLooks(href.replace('/ui', prefix).replaceAll(/\W+/g, '-'));
  };
  const hrefs = (table.match(/(?<=^ {2})\w+(?=:)/gm) ?? assert.fail(table)).map((name) => `/ui/${name}`);
  const tabs: string[] = [];
  for (const href of hrefs) {
    await visit(href);
    for (const tab of await page.locator('.tabs a:not([aria-current])').all())
      tabs.push((await tab.getAttribute('href')) ?? assert.fail());
  }
  for (const href of tabs) await visit(href);
}
