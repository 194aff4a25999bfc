import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import axe from 'axe-core';
import type { Browser, BrowserContext, Locator, Page } from 'playwright-core';

/** Runs in the page: the words and amounts in tables that take more than one line. */
const SPLIT_WORDS = String.raw`[...document.querySelectorAll('th, td, td :not(code)')]
  .flatMap((cell) => [...cell.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE))
  .flatMap((node) => [...node.data.matchAll(/[\w$.]+/g)].filter(({ 0: word, index }) => {
    const range = new Range();
    range.setStart(node, index);
    range.setEnd(node, index + word.length);
    return range.getClientRects().length > 1;
  }))
  .map(([word]) => word)`;

const WAIT_MS = 20_000;
const VIEWPORT = { width: 1_200, height: 720 };
const PICTURES = resolve(import.meta.dirname, '../../docs/pictures');

interface AxeResults {
  readonly violations: readonly { readonly id: string; readonly nodes: readonly { readonly html: string }[] }[];
}

/** The dashboard in a browser. Every error that the browser reports fails the test that checks. */
export class DashboardPage {
  readonly page: Page;
  readonly context: BrowserContext;
  readonly #problems: string[] = [];

  private constructor(page: Page, context: BrowserContext) {
    this.page = page;
    this.context = context;
    page.on('console', (message) => {
      if (['error', 'warning'].includes(message.type())) {
        this.#problems.push(`${message.text()} ${message.location().url}`);
      }
    });
    page.on('pageerror', (error) => this.#problems.push(error.message));
  }

  /** @param address of a node's dashboard, or a link that signs in */
  static async open(browser: Browser, address: string): Promise<DashboardPage> {
    const context = await browser.newContext({ viewport: VIEWPORT });
    context.setDefaultTimeout(WAIT_MS);
    const opened = new DashboardPage(await context.newPage(), context);
    await opened.page.goto(address);
    return opened;
  }

  /** Follows the menu. */
  async show(view: string, tab?: string): Promise<void> {
    await this.page.mouse.move(0, 0);
    await this.page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name: view }).click();
    await this.page.getByRole('heading', { level: 1 }).waitFor();
    if (tab !== undefined) await this.page.locator('.tabs').getByRole('link', { name: tab }).click();
  }

  card(text: string | RegExp): Locator {
    return this.page.locator('.card').filter({ hasText: text });
  }

  /** Moves the pointer before, so that this is no double click, and afterwards, so that the list is not held. */
  async press(name: string, within: Page | Locator = this.page): Promise<void> {
    await this.page.mouse.move(0, 0);
    await within.getByRole('button', { name, exact: true }).click();
    await this.page.mouse.move(0, 0);
  }

  /** Presses in the dialog that has opened. */
  async confirm(name: string, text?: string): Promise<void> {
    const dialog = this.page.getByRole('dialog');
    if (text !== undefined) await dialog.getByRole('textbox').fill(text);
    await this.press(name, dialog);
  }

  /** Waits for what the page says about an act. */
  said(text: string | RegExp): Promise<void> {
    return this.page.locator('.said').getByText(text).waitFor();
  }

  /** Fails if something is hard to use for people who do not see well, or do not use a mouse. */
  async checkAccess(): Promise<void> {
    // The page's policy allows no script of others; the browser's own tools are exempt.
    if (await this.page.evaluate('globalThis.axe === undefined')) await this.page.evaluate(axe.source);
    const { violations } = (await this.page.evaluate("axe.run({ resultTypes: ['violations'] })")) as AxeResults;
    assert.deepEqual(
      violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`),
      [],
      this.page.url(),
    );
  }

  /** Fails if the page is wider than the window. */
  async checkWidth(): Promise<void> {
    const spare = await this.page.evaluate('innerWidth - document.documentElement.scrollWidth');
    assert.ok(Number(spare) >= 0, `${this.page.url()} is ${-Number(spare)} px too wide`);
    const split = await this.page.evaluate(SPLIT_WORDS);
    assert.deepEqual(split, [], `${this.page.url()} splits words in a table`);
    const cut = await this.page.evaluate(
      `[...document.querySelectorAll('.row > *')].filter((cell) => cell.scrollHeight > cell.clientHeight + 1).length`,
    );
    assert.equal(cut, 0, `${this.page.url()} cuts off lines of a row`);
  }

  /** Checks the view narrow and wide, light and dark. `SCREENSHOTS` names a folder for a picture of each. */
  async checkLooks(name: string): Promise<void> {
    const { page } = this;
    const folder = process.env.SCREENSHOTS;
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.getByText('Loading …').first().waitFor({ state: 'detached' });
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      for (const width of [1_280, 390]) {
        await page.setViewportSize({ width, height: 900 });
        if (folder)
          await page.screenshot({ path: join(folder, `${name}-${width}-${colorScheme}.png`), fullPage: true });
        await this.checkAccess();
        await this.checkWidth();
      }
    }
    await page.emulateMedia({ colorScheme: null });
    await page.setViewportSize(VIEWPORT);
  }

  /** Takes a picture for README and docs in both colours, if `UPDATE` is set. */
  async picture(name: string, height = VIEWPORT.height): Promise<void> {
    if (process.env.UPDATE === undefined) return;
    await this.page.setViewportSize({ ...VIEWPORT, height });
    await this.page.mouse.move(0, 0);
    for (const colorScheme of ['light', 'dark'] as const) {
      await this.page.emulateMedia({ colorScheme });
      await this.page.screenshot({ path: join(PICTURES, `${name}-${colorScheme}.png`) });
    }
    await this.page.emulateMedia({ colorScheme: null });
  }

  checkProblems(): void {
    assert.deepEqual(this.#problems.splice(0), []);
  }
}
