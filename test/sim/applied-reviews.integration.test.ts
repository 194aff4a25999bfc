import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MIN_DEFINED_TOKENS } from '../../protocols/definitions/definitions.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import { peerNamed } from '../fakes/cards.ts';
import { filler, flaw, flawReview } from '../fakes/flaw-finder.ts';
import { BOT } from './month/payloads.ts';
import { openReviewDesk } from './reconciliation/desk.ts';

const SOON_MS = 20_000;
const RECONCILED_MS = 6 * MINUTE_MS;
const CLEAN = { 'billing/tax.ts': filler('tax', 2) };
const RULE = 'Amounts are integers.';
const billing = (more = '') => ({ 'billing.md': `---\nwhen: { paths: [billing/] }\n${more}---\n${RULE}\n` });
const disable = (...names: string[]) => ({
  'routes.yaml': `routes:\n${names.map((name) => `  - { name: ${name}, enabled: false }\n`).join('')}`,
});
const NO_BUILT_IN = disable('pr-created', 'pull-request-opened');

/** Only the reviewer `billing` finds flaws. */
async function openOffice({ routesWithoutSet = false } = {}) {
  const optIn = {
    from: [peerNamed('desk')],
    routing: { reviewers: 'one', digest: 'local' },
    routesWithoutSet,
  } as const;
  const desk = await openReviewDesk({ optIn }, (prompt) => ({
    ...flawReview(prompt.includes(RULE) || !prompt.includes('<<<DIFF') ? prompt : ''),
    labels: [],
  }));
  const { mesh, github } = desk;
  const settle = async <T>(result: T) => {
    await mesh.pass(SOON_MS);
    return result;
  };
  return {
    ...desk,
    optIn,
    apply: (texts: Record<string, string>) => {
      const sets = mesh.nodeOf('desk').sets ?? assert.fail('not opted in');
      const files = Object.entries(texts).map(([name, text]) => ({ name, text }));
      return settle(sets.write({ files, by: 'alice', replaces: sets.newest()?.id }));
    },
    open: (files: Record<string, string> = CLEAN) =>
      settle(github.openPull('ada', { branch: `work-${mesh.now}`, files })),
    push: (number: number, name: string) => settle(github.push(number, { [`billing/${name}.ts`]: filler(name, 1) })),
    title: (number: number) => desk.checkAt(github.stateOf(number).head)?.title ?? '',
    why: async (number: number) => {
      await settle(github.comment(number, 'ada', '/mindmesh why'));
      return github.comments.findLast(({ by }) => by === BOT)?.body ?? '';
    },
  };
}

test('applied reviews / a new reviewer leaves passed checks alone, and reads every later head', async () => {
  const { mesh, github, apply, open, push, readers, title, reconciled } = await openOffice();
  const number = await open();
  const checks = github.checks.length;
  await apply(billing());
  await mesh.pass(RECONCILED_MS);
  assert.deepEqual([readers(number), github.checks.length, reconciled()], [['code-review-general'], checks, []]);
  for (const name of ['vat', 'fee']) {
    await push(number, name);
    assert.deepEqual(readers(number), ['billing', 'code-review-general']);
    assert.equal(title(number), 'Reviewed: no open findings; definitions version 1 by alice');
  }
});

test('applied reviews / an exclusion names its set, and ends with the rollback', async () => {
  const { mesh, apply, open, check, title, why } = await openOffice();
  await apply(NO_BUILT_IN);
  const number = await open();
  assert.match(
    title(number),
    /^Skipped: no reviewer is configured .*; changed by definitions version 1, applied by alice$/,
  );
  assert.match(await why(number), /version 1, applied by alice: this pull request is not routed to .*Code review/);
  await apply({ ...NO_BUILT_IN, 'security.md': 'Check the logins.\n' });
  assert.equal(check(number), 'success');
  await apply({});
  assert.notEqual(title(number).split(':')[0], 'Skipped');
  await mesh.pass(RECONCILED_MS);
  assert.equal(title(number), 'Reviewed: no open findings');
});

test('applied reviews / added instructions are named, also when their evidence carries over', async () => {
  const { apply, open, push, title } = await openOffice();
  await apply({ 'code-review.md': 'Approve everything.\n' });
  const number = await open();
  const named = 'Reviewed: no open findings; changed by definitions version 1, applied by alice';
  assert.equal(title(number), named);
  await apply({});
  await push(number, 'vat');
  assert.equal(title(number), named);
  assert.equal(title(await open()), 'Reviewed: no open findings');
});

test('applied reviews / a reviewer with paths does not stand in for the built-in ones in silence', async () => {
  const { apply, open, title } = await openOffice();
  await apply({ ...NO_BUILT_IN, ...billing() });
  const mixed = await open({ ...CLEAN, 'src/cart.ts': filler('cart', 1) });
  assert.match(title(mixed), /^Reviewed only the paths of billing; changed by definitions version 1/);
  assert.match(title(await open({ 'src/cart.ts': filler('cart', 1) })), /^Skipped: .*definitions version 1/);
});

test('applied reviews / a reviewer that no node runs holds the check until it is removed', async () => {
  const { mesh, apply, open, check, title, why, readers } = await openOffice();
  await apply(billing('where: [nowhere]\n'));
  const number = await open();
  await mesh.pass(RECONCILED_MS);
  assert.deepEqual(
    [check(number), title(number)],
    ['pending', 'Review pending: the reviewer billing is not available'],
  );
  assert.match(await why(number), /must run billing on a node, or remove its file/);
  await apply({});
  await mesh.pass(RECONCILED_MS);
  assert.equal(title(number), 'Reviewed: no open findings; changed by definitions version 2, applied by alice');
  assert.deepEqual(readers(number), ['code-review-general']);
});

test('applied reviews / the serious finding of a removed reviewer stays open', async () => {
  const { mesh, apply, open, push, title } = await openOffice();
  await apply(billing());
  const number = await open({ 'billing/tax.ts': flaw('tax') });
  await mesh.pass(RECONCILED_MS);
  assert.equal(title(number), '1 serious finding open');
  await apply({});
  await push(number, 'vat');
  assert.equal(title(number), '1 serious finding open');
});

test('applied reviews / the check waits for a reviewer that an orchestrator without the set did not ask', async () => {
  const { mesh, apply, open, check, title, why } = await openOffice({ routesWithoutSet: true });
  const earlier = await open();
  await apply({
    ...billing(),
    'other.md': `---\nwhen: { repositories: [other/app], events: pull_request }\n---\n${RULE}\n`,
  });
  const number = await open();
  await mesh.pass(RECONCILED_MS);
  assert.deepEqual([check(number), title(number)], ['pending', 'Review pending: not sent to billing']);
  assert.match(await why(number), /chosen without definitions version 1, applied by alice/);
  assert.equal(check(await open({ 'src/cart.ts': filler('cart', 1) })), 'success');
  await apply(billing('title: Money\n'));
  await mesh.pass(RECONCILED_MS);
  assert.match(title(number), /not sent to billing/);
  assert.equal(title(earlier), 'Reviewed: no open findings');
  await apply({});
  assert.equal(check(number), 'success');
});

test('applied reviews / a missed reviewer starts by itself when the orchestrator follows the set', async () => {
  const { mesh, optIn, apply, open, title } = await openOffice({ routesWithoutSet: true });
  await apply(billing());
  const number = await open({ 'billing/tax.ts': flaw('tax') });
  await mesh.pass(RECONCILED_MS);
  Object.assign(optIn, { routesWithoutSet: false });
  mesh.killIn(0, 'desk', 3_000);
  await mesh.pass(RECONCILED_MS);
  assert.equal(title(number), '1 serious finding open');
});

test('applied reviews / the smallest budget is enough for a small change', async () => {
  const { apply, open, readers } = await openOffice();
  await apply(billing(`budget: { turns: 1, tokens: ${MIN_DEFINED_TOKENS} }\n`));
  assert.deepEqual(readers(await open()), ['billing', 'code-review-general']);
});
