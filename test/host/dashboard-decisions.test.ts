import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { Locator } from 'playwright-core';
import { openBrowser } from '../support/browser.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { startDecisionScene } from './decision-scene.ts';
import { needTool } from './need.ts';

const SLOW = { timeout: 300_000 };
const HELD = 'Updates are paused while you point at a row.';

for (const tool of ['git', 'bwrap', 'chromium'] as const) needTool(tool);
const agents = await mkdtemp('/var/tmp/mindmesh-decisions-');
await chmod(agents, 0o711);
await writeFile(join(agents, 'story-agent'), '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
// Like the demo, the node lets this address read without a sign-in.
const scene = await startDecisionScene(agents, { openLoopbackReads: true });
const { client, url, requestApproval, replaceDeadLetters, awaitFailedRetries } = scene;
const browser = await openBrowser();
after(async () => {
  await browser.close();
  await scene.story.stop();
  await rm(agents, { recursive: true, force: true });
});

async function enterToken(view: DashboardPage, token: string): Promise<void> {
  await view.page.getByLabel('Token').fill(token);
  await view.press('Sign in');
  await view.page.getByRole('button', { name: 'Sign out' }).waitFor();
}

async function openAs(name: string) {
  const { token } = await client().createToken({ name, role: 'operator' });
  const view = await DashboardPage.open(browser, url);
  await view.press('Sign in');
  await enterToken(view, token);
  return { view, token, page: view.page, dialog: view.page.getByRole('dialog') };
}

const ada = await openAs('ada');
const bob = await openAs('bob');

async function showLists(): Promise<void> {
  for (const { page } of [ada, bob]) {
    await page.mouse.move(0, 0);
    await page.goto(`${url}/ui/waiting`);
    await page.getByText('No open questions.').waitFor();
    await page.getByText('Loading …').first().waitFor({ state: 'detached' });
  }
}

const hasDialog = (label: string) => /^(Deny|Drop)/.test(label);
const button = (name: string, within: Locator) => within.getByRole('button', { name, exact: true });

/** Ada rests her pointer on a button, or has its dialog open. The returned function clicks. */
async function aim(label: string, card: Locator): Promise<() => Promise<void>> {
  if (hasDialog(label)) {
    await ada.view.press(label, card);
    for (const field of await ada.dialog.getByRole('textbox').all()) await field.fill('Ada’s reason');
    return () => ada.view.confirm(label);
  }
  await button(label, card).hover();
  const place = await button(label, card).boundingBox();
  return async () => {
    await ada.page.getByText(HELD).waitFor();
    assert.deepEqual(await button(label, card).boundingBox(), place);
    await ada.page.mouse.down();
    await ada.page.mouse.up();
  };
}

async function actAsBob(label: string, card: Locator): Promise<void> {
  await bob.view.press(label, card);
  if (hasDialog(label)) await bob.view.confirm(label, label === 'Deny' ? 'Bob’s reason' : undefined);
  await bob.view.said(/^(Approved|Denied|Retr|Dropped)/);
}

/** Waits until Ada has read what Bob did. Returns the button that overrules him, if there is one. */
async function awaitRefusal(label: string, decision: RegExp): Promise<Locator> {
  await ada.page.getByText(decision).waitFor();
  return button(`${label} anyway`, ada.dialog);
}

const VERDICTS = { Approve: 'approved', Deny: 'denied' } as const;

for (const first of ['Approve', 'Deny'] as const) {
  for (const second of ['Approve', 'Deny'] as const) {
    test(`host / dashboard / decisions / ${second} after a colleague’s ${first} asks first`, SLOW, async () => {
      const [{ subject }, next] = [await requestApproval(), await requestApproval()];
      const heading = new RegExp(`^${subject}: `);
      const read = async (wanted: string) => {
        const { state, by, reason } =
          (await client().approvals({ all: true })).find((line) => line.subject === wanted) ?? assert.fail();
        return [state, by, reason];
      };
      await showLists();
      const click = await aim(second, ada.view.card(heading));
      await actAsBob(first, bob.view.card(heading));
      const isBuilt = async () =>
        (await client().conversations({ status: 'in_development' })).some(({ id }) => id === subject);
      if (first === 'Approve') await waitFor('the build', isBuilt);
      await click();
      const anyway = await awaitRefusal(second, new RegExp(`${subject} was ${VERDICTS[first]} by bob`));
      assert.deepEqual(await read(subject), [VERDICTS[first], 'bob', first === 'Deny' ? 'Bob’s reason' : undefined]);
      if (first === 'Approve' && second === 'Approve') assert.equal(await anyway.count(), 0);
      else {
        if (first === 'Deny') await ada.dialog.getByText('Bob’s reason').waitFor();
        if (second === 'Approve') await ada.view.checkLooks('decision-refused');
        await ada.view.confirm(`${second} anyway`);
        await ada.view.said(new RegExp(`^(Approved|Denied):? ${subject}`));
        assert.deepEqual(await read(subject), [
          VERDICTS[second],
          'ada',
          second === 'Deny' ? 'Ada’s reason' : undefined,
        ]);
      }
      if (first === 'Approve' && second === 'Deny') {
        const isStopped = async () => (await client().sessions({})).every((line) => line.subject !== subject);
        await waitFor('the build to stop', isStopped);
        const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
        const list = () => scene.story.lab.as('alice').all(route, { issue_number: Number(subject.split('#')[1]) });
        const isPosted = async () => (await list()).some(({ body }) => String(body).includes('Ada’s reason'));
        await waitFor('the reason on the issue', isPosted);
      }
      assert.deepEqual(await read(next.subject), ['open', undefined, undefined]);
      await ada.page.mouse.move(0, 0);
      await ada.view.card(heading).waitFor({ state: 'detached' });
      await client().approve({ subject: next.subject, verdict: 'denied' });
    });
  }
}

const ORDERS = { Retry: 'retried', Drop: 'dropped' } as const;

for (const all of ['', ' all']) {
  for (const first of ['Retry', 'Drop'] as const) {
    for (const second of ['Retry', 'Drop'] as const) {
      const label = `${second}${all}`;
      test(`host / dashboard / decisions / ${label} after a colleague’s ${first} asks first`, SLOW, async () => {
        await replaceDeadLetters(all ? 2 : 1);
        const ids = (await client().deadLetters({})).map(({ eventId }) => eventId);
        const read = async () => {
          await awaitFailedRetries();
          return Array.fromAsync(ids, async (id) => {
            const [{ round = 0, isDropped = false } = assert.fail()] = (await client().explain(id)).tasks;
            return { round, isDropped };
          });
        };
        await showLists();
        const click = await aim(label, ada.view.card('auditor'));
        if (all) await bob.page.getByText('Show tasks').click();
        await actAsBob(first, all ? bob.page.locator('details > div').first() : bob.view.card('auditor'));
        const byBob = await read();
        assert.deepEqual(byBob[0], { round: first === 'Retry' ? 1 : 0, isDropped: first === 'Drop' });
        await click();
        const anyway = await awaitRefusal(label, new RegExp(`auditor of \\S+ was ${ORDERS[first]} by bob`));
        assert.deepEqual(await read(), byBob);
        if (!all && first === 'Drop' && second === 'Drop') return assert.equal(await anyway.count(), 0);
        await ada.view.confirm(`${label} anyway`);
        await ada.view.said(/^(Retr|Dropped)/);
        // Of a cause, only the letter that is still as Ada saw it changes.
        const { round } = byBob.at(-1) ?? assert.fail();
        const byAda = second === 'Retry' ? { round: round + 1, isDropped: false } : { round, isDropped: true };
        assert.deepEqual(await read(), byBob.with(-1, byAda));
      });
    }
  }
}

test('host / dashboard / decisions / Drop all leaves a letter that arrived after its dialog', SLOW, async () => {
  await replaceDeadLetters(2);
  await showLists();
  const click = await aim('Drop all', ada.view.card('auditor'));
  await scene.addDeadLetters(1);
  const [newest] = await client().deadLetters({});
  await click();
  await ada.view.said('Dropped: 2 tasks.');
  assert.deepEqual(
    (await client().deadLetters({})).map(({ eventId }) => eventId),
    [newest?.eventId],
  );
  await ada.view.press('Drop');
  await ada.dialog.getByText(`auditor of ${newest?.subject}`).waitFor();
});

test('host / dashboard / decisions / the keyboard keeps its place, and Escape keeps a reason', SLOW, async () => {
  const [first, second] = [await requestApproval('First.'), await requestApproval('Second.')];
  await showLists();
  await button('Approve', ada.view.card('First.')).press('Enter');
  await ada.view.said(`Approved ${first.subject}`);
  await ada.view.card(second.subject).and(ada.page.locator(':focus')).waitFor();
  await ada.view.press('Deny', ada.view.card('Second.'));
  await ada.dialog.getByRole('textbox').fill('Not now.');
  await ada.page.keyboard.press('Escape');
  await ada.view.press('Deny', ada.view.card('Second.'));
  assert.equal(await ada.dialog.getByRole('textbox').inputValue(), 'Not now.');
});

test('host / dashboard / decisions / unsent text stays for its author, and for nobody else', SLOW, async () => {
  const task = ada.page.getByLabel('Task');
  const signInAgain = async (token: string) => {
    await ada.view.context.clearCookies();
    await enterToken(ada.view, token);
  };
  await ada.page.goto(`${url}/ui/schedule`);
  await task.fill('Private.');
  await signInAgain(ada.token);
  assert.equal(await task.inputValue(), 'Private.');
  await signInAgain(bob.token);
  assert.equal(await task.inputValue(), '');

  // A link signs in without the form, and without loading the page again.
  await task.fill('Private.');
  await ada.page.goto(`${ada.page.url()}${new URL((await client().signInLink()).url).hash}`);
  await ada.page.getByText(', admin').waitFor();
  assert.equal(await task.inputValue(), '');
});

test(
  'host / dashboard / decisions / where anybody may read, a used link and Sign out lead to the form',
  SLOW,
  async () => {
    const link = (await client().signInLink()).url;
    const view = await DashboardPage.open(browser, link);
    await view.press('Sign out');
    await view.press('Continue as a viewer');
    await view.page.getByText(', viewer').waitFor();
    await view.page.goto(link);
    await view.page.getByRole('alert').getByText('already used').waitFor();
    await view.checkLooks('sign-in-demo');
    await enterToken(view, bob.token);
  },
);
