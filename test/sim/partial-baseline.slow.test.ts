import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sumBy } from '../../lib/sum.ts';
import type { Forge } from '../../roles/ports/forge/forge.ts';
import { contextOverflowError } from '../../roles/ports/models/model-provider.ts';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { about, type Habit, MINUTE, NONSENSE, office } from './incomplete-reviews.ts';
import { OUTSIDER } from './month/accounts.ts';
import { ROOT } from './month/history.ts';

type Files = Record<string, string | undefined>;

const CODE = 'code-review-general';
const PASSED = /^success/;
const TOO_LARGE = /^(?!success).*too large/;

/** Opens a pull request. Each step returns the prompts of the reviews that it caused. */
async function openPull(files: Files, habit: Habit, options: Parameters<typeof office>[1], author = 'ada') {
  const scene = await office(habit, { reviewers: 'one', ...options });
  const { mesh, github, answered } = scene;
  const run = async (action: () => unknown, ms = 20_000) => {
    const before = answered.length;
    action();
    await mesh.pass(ms);
    assert.deepEqual(mesh.troubles, []);
    const prompts = answered.slice(before).map(({ prompt }) => prompt);
    return prompts.filter((prompt) => !prompt.includes('Event of kind commit_graph'));
  };
  const number = 1;
  const commit = (changes: Files, parent = github.stateOf(number).head) =>
    github.history.commit(parent, changes, `after ${parent}`);
  const first = await run(() => github.openPull(author, { branch: 'work', head: commit(files, ROOT) }));
  return {
    ...scene,
    first,
    wait: (ms: number) => run(() => {}, ms),
    push: (changes: Files, parent?: string) => run(() => github.push(number, commit(changes, parent))),
    comment: (text: string) => run(() => github.comment(number, 'ada', text)),
    check: () => scene.check(number, 'mindmesh') ?? '',
    summary: () => scene.summary(number),
  };
}

/** Returns the names that were given to `filler` for the first lines in these prompts. */
function listShown(prompts: readonly string[]): string[] {
  return [...new Set(prompts.join('\n').match(/(?<=^ *\d+ \+export const )\w+(?=Line0 )/gm))].sort();
}

/** Files that take 50 000 bytes each in a prompt. */
function createModules(count: number): Files {
  const text = (name: string) => filler(name, 50).replaceAll(';', `; // ${'some text '.repeat(96)}`);
  return Object.fromEntries(Array.from({ length: count }, (_, i) => [`src/m${i + 10}.ts`, text(`m${i + 10}`)]));
}

test('partial baseline / a push of one line costs the same above and below the limit, and the check waits for every file (W12)', async () => {
  const line = { 'src/tiny.ts': filler('tiny', 1) };
  const below = await openPull(createModules(38), () => undefined, {});
  const usual = sumBy(await below.push(line), (each) => each.length);
  assert.match(below.check(), PASSED);

  const above = await openPull(createModules(44), () => undefined, {});
  const pushed = await above.push(line);
  assert.deepEqual(listShown(pushed), ['tiny']);
  assert.ok(sumBy(pushed, (each) => each.length) < 1.1 * usual);
  assert.match(above.check(), TOO_LARGE);
  const unread = 44 - listShown(above.first).length;
  assert.match(above.summary(), new RegExp(`Not fully read: (${unread}|${unread + 1}) of 45 files: .*m53`));

  const read = Object.keys(createModules(6));
  const rest = await above.push(Object.fromEntries(read.map((path) => [path, undefined])));
  assert.match(above.check(), PASSED);
  assert.equal(listShown([...above.first, ...rest]).length, 44);
  assert.ok(listShown(rest).length <= unread + 1);
});

/** The document comes last, and needs several batches. */
const SMALL = { promptTokens: 14_000 };
const FILES = { 'src/cart.ts': filler('cart', 20), 'docs/rest.md': filler('rest', 1_200) };
const failsAtRest =
  (error: Error, general = CODE): Habit =>
  (asked) =>
    asked.general === general && asked.prompt.includes('restLine1199 ') ? error : undefined;

/** Returns a pull request whose review a limit has ended before the end of `docs/rest.md`. The model would read it now. */
async function openOversized(files: Files = FILES) {
  const pull = await openPull(files, failsAtRest(contextOverflowError(about)), SMALL);
  assert.match(pull.summary(), /too large.*Not fully read: 1 of \d files: `docs\/rest.md`/);
  pull.state.habit = () => undefined;
  return pull;
}

test('partial baseline / files beyond a limit stay unread through pushes, empty commits and rebases (W12)', async () => {
  const { push, check, summary, github } = await openOversized();
  const added = { 'src/one.ts': filler('one', 1), 'src/two.ts': filler('two', 1) };
  const main = github.history.commit(ROOT, { 'src/main.ts': filler('main', 1) }, 'main');
  github.history.branches.set('main', main);
  const steps: readonly (readonly [() => Promise<string[]>, string[]])[] = [
    [() => push({ 'src/one.ts': added['src/one.ts'] }), ['one']],
    [() => push({ 'src/two.ts': added['src/two.ts'] }), ['two']],
    [() => push({}), []],
    [() => push({ ...FILES, ...added }, main), []],
    [() => push({ 'docs/rest.md': FILES['docs/rest.md'] + filler('more', 1) }), ['more']],
  ];
  for (const [step, shown] of steps) {
    const prompts = await step();
    assert.deepEqual([listShown(prompts), prompts.length], [shown, shown.length]);
    assert.match(check(), TOO_LARGE);
    assert.match(summary(), /Not fully read: 1 of \d files: `docs\/rest.md`/);
  }
});

test('partial baseline / an unread file does not pass under another name (W12)', async () => {
  const { push, check } = await openOversized();
  const prompts = await push({ 'docs/rest.md': undefined, 'docs/moved.md': FILES['docs/rest.md'] });
  assert.equal(PASSED.test(check()), prompts.join().includes('restLine1199 '));
});

test('partial baseline / the check passes without a model when the unread file is deleted', async () => {
  const { push, check } = await openOversized();
  assert.deepEqual(await push({ 'docs/rest.md': undefined }), []);
  assert.match(check(), PASSED);
});

test('partial baseline / a request reads the unread files, and with `full` all files', async () => {
  const { comment, check } = await openOversized();
  assert.deepEqual(listShown(await comment('/mindmesh review')), ['rest']);
  assert.match(check(), PASSED);
  const other = await openOversized();
  assert.deepEqual(listShown(await other.comment('/mindmesh review full')), ['cart', 'rest']);
});

test('partial baseline / a finding stays open until a push fixes it, also after the rest is read', async () => {
  const { push, comment, check, summary } = await openOversized({
    ...FILES,
    'src/a.ts': flaw('first'),
    'src/b.ts': flaw('second'),
  });
  await push({ 'src/one.ts': filler('one', 1) });
  assert.match(summary(), /^### 2 serious findings · partly reviewed/);
  assert.deepEqual(listShown(await push({ 'src/a.ts': filler('fixed', 1) })), ['fixed']);
  assert.match(summary(), /^### 1 serious finding · partly reviewed/);
  await comment('/mindmesh review');
  assert.match(summary(), /^### 1 serious finding\n/);
  assert.match(check(), /^failure/);
});

test('partial baseline / other exclusions cause a review of the whole change', async () => {
  const { push, check, github } = await openOversized();
  github.pushSettings('ada', 'reviews:\n  paths: ["!other/**"]\n');
  assert.deepEqual(listShown(await push({ 'src/one.ts': filler('one', 1) })), ['cart', 'one', 'rest']);
  assert.match(check(), PASSED);
});

for (const chance of ['retry', 'push'] as const) {
  test(`partial baseline / after a failed batch, the next ${chance} reads only the rest, and keeps the findings`, async () => {
    const files = { ...FILES, 'src/a.ts': flaw('first') };
    const { state, push, wait, check, summary } = await openPull(files, failsAtRest(NONSENSE), SMALL);
    assert.match(summary(), /^### 1 serious finding · partly reviewed/);
    state.habit = () => undefined;
    assert.deepEqual(listShown(await (chance === 'push' ? push({}) : wait(2 * MINUTE))), ['rest']);
    assert.match(summary(), /^### 1 serious finding\n/);
    assert.match(check(), /^failure/);
  });
}

test('partial baseline / a specialist stays partial after a push outside its field, and then reads its rest (W12)', async () => {
  const general = 'security-general';
  const files = { 'src/auth/rest.ts': FILES['docs/rest.md'] };
  const pull = await openPull(files, failsAtRest(contextOverflowError(about), general), SMALL);
  assert.match(pull.summary(), /Security.*too large.*`src\/auth\/rest.ts`/);
  pull.state.habit = () => undefined;
  assert.equal((await pull.push({ 'src/one.ts': filler('one', 1) })).length, 1);
  assert.match(pull.summary(), /Security.*too large.*`src\/auth\/rest.ts`/);
  assert.match(pull.check(), TOO_LARGE);
  const prompts = await pull.comment('/mindmesh review');
  assert.ok(prompts.some((each) => each.includes(`You are ${general}`) && each.includes('restLine1199 ')));
  assert.match(pull.check(), PASSED);
});

type Listing = Awaited<ReturnType<Forge['changedFiles']>>;
const FORGE_FAULTS: Readonly<Record<string, (files: Listing) => Listing>> = {
  'omits a patch': ({ items, cut }) => ({
    items: items.map((each) => (each.path === 'src/z.ts' ? { ...each, patch: undefined } : each)),
    cut,
  }),
  'truncates the list of files': ({ items }) => ({ items: items.filter(({ path }) => path !== 'src/z.ts'), cut: true }),
};
for (const [id, spoil] of Object.entries(FORGE_FAULTS)) {
  test(`partial baseline / while the forge ${id}, a push costs its own lines, and the check does not pass (W12)`, async () => {
    let isFaulty = true;
    const forge = (real: Forge): Forge => ({
      ...real,
      changedFiles: async (...query) => {
        const files = await real.changedFiles(...query);
        return isFaulty ? spoil(files) : files;
      },
    });
    const files = { 'src/cart.ts': filler('cart', 2), 'src/z.ts': filler('hidden', 2) };
    const { push, check, wait } = await openPull(files, () => undefined, { forge });
    assert.deepEqual(listShown(await push({ 'src/one.ts': filler('one', 1) })), ['one']);
    assert.deepEqual(await push({}), []);
    assert.doesNotMatch(check(), PASSED);
    isFaulty = false;
    await wait(20_000);
    assert.ok(listShown(await push({ 'src/two.ts': filler('two', 1) })).includes('hidden'));
    assert.match(check(), PASSED);
  });
}

test('partial baseline / while a file of a fork waits for a maintainer, a push costs its own lines (W12)', async () => {
  const files = { 'src/cart.ts': filler('cart', 2), 'dist/app.min.js': 'run();\n', 'secret/key.ts': filler('key', 1) };
  const pull = await openPull({ 'src/first.ts': filler('first', 1) }, () => undefined, {}, OUTSIDER);
  pull.github.pushSettings('ada', 'reviews:\n  paths: ["!secret/**"]\n');
  await pull.push(files);
  assert.deepEqual(listShown(await pull.push({ 'src/one.ts': filler('one', 1) })), ['one']);
  assert.doesNotMatch(pull.check(), PASSED);
  assert.match(pull.summary(), /secret\/key.ts/);
});

test('partial baseline / a file that the change itself excluded is read when the exclusion is removed (W12)', async () => {
  const files = {
    '.mindmesh.yaml': 'reviews:\n  paths: ["!secret/**"]\n',
    'src/cart.ts': filler('cart', 2),
    'secret/key.ts': filler('key', 1),
  };
  const { first, push, check } = await openPull(files, () => undefined, {});
  assert.deepEqual(listShown(first), ['cart']);
  assert.deepEqual(listShown(await push({ 'src/one.ts': filler('one', 1) })), ['one']);
  assert.doesNotMatch(check(), PASSED);
  assert.ok(listShown(await push({ '.mindmesh.yaml': undefined })).includes('key'));
  assert.match(check(), PASSED);
});

test('partial baseline / a push that is itself above the limit can shrink a change until the check passes', async () => {
  const files = createModules(90);
  const { push, check } = await openPull(files, () => undefined, {});
  await push(Object.fromEntries(Object.keys(files).map((path, i) => [path, filler(`short${i}`, 1)])));
  assert.match(check(), PASSED);
});

test('partial baseline / a push to a single file above the limit costs its own lines', async () => {
  const text = Object.values(createModules(44)).join('');
  const { push, check } = await openPull({ 'src/all.ts': text }, () => undefined, {});
  const prompts = await push({ 'src/all.ts': filler('tiny', 1) + text });
  assert.deepEqual([prompts.length, listShown(prompts)], [1, ['tiny']]);
  assert.match(check(), TOO_LARGE);
});
