import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GENERALS } from '../../protocols/generals.ts';
import type { NewRecord } from '../../protocols/records/record.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import { REVIEW_CHECK } from '../../protocols/work/review-state.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import type { Journal } from '../../roles/ports/store/journal.ts';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { NODES, type OfficeOptions } from './month/office.ts';
import { BOT } from './month/payloads.ts';
import { MODEL_FAILURES, openReviewDesk } from './reconciliation/desk.ts';
import { isGreen } from './reconciliation/facts.ts';
import { Reviewer, RISKY_PATH } from './reconciliation/reviewer.ts';
import type { NodeSpec } from './whole/schedule.ts';

const CLEAN = { 'src/cart.ts': filler('cart', 2) };
const RISKY = { [RISKY_PATH]: filler('price', 2) };
const SOON_MS = 20_000;
const ALL = GENERALS.map(({ name }) => name);
const REMOTE: NodeSpec = { name: 'remote', cluster: 'us', role: 'general', offers: ALL };
const SECOND_DESK: NodeSpec = { name: 'desk-2', cluster: 'us', role: 'orchestrator', offers: [] };
const REQUESTED = ['code-review', 'security'];

/** The code reviewer requests the security general for every line of `RISKY_PATH`. */
async function openOffice(options: OfficeOptions = {}) {
  const reviewer = new Reviewer(() => '');
  /** The generals that were shown a change, once for each call. */
  const calls: string[] = [];
  /** `calls` at each time that the check `mindmesh` passed. */
  const passes: string[][] = [];
  /** The last prompt of each of them. */
  const prompts: Record<string, string> = {};
  const desk = await openReviewDesk({ reviewers: 'one', ...options }, (prompt) => {
    if (/<<<(DIFF|NEWS) /.test(prompt) && isOnPull(prompt)) {
      const general = /You are ([a-z-]+)-general/.exec(prompt)?.[1] ?? '';
      calls.push(general);
      prompts[general] = prompt;
    }
    return reviewer.answer(prompt);
  });
  const { mesh, github } = desk;
  github.onCheck = (check) => void (check.name === REVIEW_CHECK && isGreen(check) && passes.push([...calls]));
  const lastComment = () => github.comments.findLast(({ by }) => by === BOT)?.body ?? '';
  return {
    ...desk,
    calls,
    prompts,
    passes,
    lastComment,
    open: (files: Record<string, string>) => github.openPull('ada', { branch: `work-${mesh.now}`, files }),
    checkNames: () => [...new Set(github.checks.map(({ name }) => name))].sort(),
    /** Returns the calls that a command causes. */
    command: async (number: number, text: string) => {
      const before = calls.length;
      github.comment(number, 'ada', `/mindmesh ${text}`);
      await mesh.pass(SOON_MS);
      return calls.slice(before).sort();
    },
    until: async (isReached: () => boolean) => {
      const end = mesh.now + MINUTE_MS;
      while (!isReached() && mesh.now < end) await mesh.pass(5);
      assert.ok(isReached());
    },
  };
}

/** The route `commit-graph`, which `init` disables, shows each push to two more generals. */
const isOnPull = (prompt: string) => /"subject": "[^"#]+#\d+"/.test(prompt);
const isRequest = (record: NewRecord) => record.type === 'done' && record.result.requested !== undefined;
const isStart = (record: NewRecord) => record.type === 'event' && record.event.data.asked?.team !== undefined;

test('one reviewer / a change without a signal costs one call and shows one check, in any number of clusters', async () => {
  const { mesh, github, calls, open, check, checkNames, command, lastComment } = await openOffice({
    nodes: [...NODES, REMOTE],
  });
  const number = open(CLEAN);
  await mesh.pass(SOON_MS);
  assert.deepEqual([calls, check(number), checkNames()], [['code-review'], 'success', [REVIEW_CHECK]]);
  github.push(number, { 'src/more.ts': filler('more', 1) });
  await mesh.pass(SOON_MS);
  github.close(number, 'ada');
  github.reopen(number, 'ada');
  await mesh.pass(SOON_MS);
  assert.deepEqual([calls, check(number)], [['code-review', 'code-review'], 'success']);
  assert.deepEqual(await command(number, 'review'), ['code-review']);
  assert.deepEqual(await command(number, 'why'), []);
  assert.match(lastComment(), /^- Code review: reviewed this commit\n- Deployment: skipped: no signal/m);
  assert.deepEqual(checkNames(), [REVIEW_CHECK]);
});

test('one reviewer / a file that the base marks as generated is in no prompt, and the summary lists it', async () => {
  const { mesh, github, prompts, lastComment } = await openOffice();
  const { history } = github;
  const base = history.commit(history.resolve('main'), { '.gitattributes': 'api/** linguist-generated\n' }, 'mark');
  history.branches.set('main', base);
  const head = history.commit(base, { 'api/client.ts': filler('client', 2), 'src/cart.ts': flaw('cart') }, 'work');
  github.openPull('ada', { branch: 'work', head });
  await mesh.pass(SOON_MS);
  assert.doesNotMatch(prompts['code-review'] ?? assert.fail(), /=== api\/client\.ts/);
  assert.match(lastComment(), /Skipped generated, vendored or binary files: `api\/client\.ts`/);
});

test('one reviewer / without the key, every cluster reviews and quality assurance writes its own check', async () => {
  const { mesh, calls, open, checkNames } = await openOffice({ reviewers: undefined, nodes: [...NODES, REMOTE] });
  open(RISKY);
  await mesh.pass(SOON_MS);
  assert.deepEqual(calls.sort(), ['code-review', 'code-review', 'quality-assurance', 'security', 'security']);
  assert.deepEqual(checkNames(), [REVIEW_CHECK, 'quality-assurance-general']);
  assert.doesNotMatch(JSON.stringify(mesh.records), /"(team|awaits)":/);
});

test('one reviewer / a signal counts when it first appears in a later push', async () => {
  const { mesh, github, calls, open, readers, check } = await openOffice();
  const number = open(CLEAN);
  await mesh.pass(SOON_MS);
  github.push(number, { 'deploy/shop.yaml': 'replicas: 2\n' });
  await mesh.pass(SOON_MS);
  assert.deepEqual(readers(number), ['code-review-general', 'deployment-general']);
  const before = calls.length;
  github.push(number, { 'src/more.ts': filler('more', 1) });
  await mesh.pass(SOON_MS);
  assert.deepEqual([calls.slice(before), check(number)], [['code-review'], 'success']);
});

for (const [name, other] of [
  ['agree', 'one'],
  ['differ', 'all'],
] as const) {
  test(`one reviewer / a requested specialist reads once before the check passes, with two orchestrators that ${name}`, async () => {
    const { mesh, calls, passes, open, check, habit } = await openOffice({
      nodes: [...NODES, SECOND_DESK],
      equip: (node, office) =>
        node === SECOND_DESK.name ? { ...office, routes: mergeRoutes([], { reviewers: other }) } : office,
    });
    habit.delayMs = 3_000;
    const seen = new Set<string>();
    for (let i = 0; i < 6; i++) {
      const number = open({ [RISKY_PATH]: filler(`price${i}`, 1) });
      await mesh.pass(SOON_MS);
      const read = calls.splice(0).sort();
      assert.deepEqual([check(number), passes.splice(0).map((each) => each.sort())], ['success', [read]]);
      seen.add(read.join());
    }
    const expected = [...(other === 'all' ? ['code-review,quality-assurance,security'] : []), REQUESTED.join()];
    assert.deepEqual([...seen].sort(), expected);
  });
}

test('one reviewer / the check and the summary wait while the orchestrator is down after the request', async () => {
  const { mesh, calls, passes, open, check, habit, until, lastComment } = await openOffice();
  habit.delayMs = 3_000;
  const number = open({ ...RISKY, 'src/cart.ts': 'export const a = 1; // NIT a\n' });
  await until(() => mesh.records.filter(({ type }) => type === 'done').length === 4);
  mesh.killIn(0, 'desk', 3 * MINUTE_MS);
  await mesh.pass(2 * MINUTE_MS);
  assert.deepEqual([mesh.records.some(isRequest), mesh.records.some(isStart), check(number)], [true, false, 'pending']);
  assert.match(lastComment(), /partly reviewed.*> Security: Not reviewed yet\./s);
  await mesh.pass(2 * MINUTE_MS);
  assert.deepEqual([calls, passes, check(number)], [REQUESTED, [REQUESTED], 'neutral']);
  assert.doesNotMatch(lastComment(), /partly reviewed/);
});

test('one reviewer / a request outlasts a push, and the specialist reads once', async () => {
  const { mesh, github, calls, passes, open, habit, until, readers } = await openOffice();
  habit.delayMs = 3_000;
  const number = open(RISKY);
  await until(() => mesh.records.filter(({ type }) => type === 'done').length === 4);
  github.push(number, CLEAN);
  await mesh.pass(MINUTE_MS);
  const expected = ['code-review', 'code-review', 'security'];
  assert.deepEqual([calls, passes], [expected, [expected]]);
  assert.deepEqual(readers(number), ['code-review-general', 'security-general']);
  github.push(number, { 'src/more.ts': filler('more', 1) });
  await mesh.pass(MINUTE_MS);
  assert.deepEqual(calls, [...expected, 'code-review']);
});

test('one reviewer / a specialist that is reading when a push arrives is not started again', async () => {
  const { mesh, github, calls, open, habit, until, check } = await openOffice();
  habit.delayMs = 5_000;
  const number = open(RISKY);
  await until(() => mesh.records.some(isStart));
  await mesh.pass(2_000);
  github.push(number, CLEAN);
  await mesh.pass(MINUTE_MS);
  assert.deepEqual([calls.sort(), check(number)], [['code-review', 'code-review', 'security'], 'success']);
});

test('one reviewer / a retried review can request a specialist, which has no check of its own', async () => {
  const { mesh, calls, passes, open, habit, checkNames } = await openOffice();
  habit.failure = MODEL_FAILURES.refused;
  open(RISKY);
  await mesh.pass(SOON_MS);
  habit.failure = undefined;
  await mesh.pass(2 * MINUTE_MS);
  assert.deepEqual([calls, passes, checkNames()], [REQUESTED, [REQUESTED], [REVIEW_CHECK]]);
});

test('one reviewer / a requested specialist that no node offers is named, and does not hold the check', async () => {
  const offers = ALL.filter((name) => name !== 'security-general');
  const nodes = NODES.map((each) => (each.role === 'general' ? { ...each, offers } : each));
  const { mesh, github, open, check, checkAt, command, lastComment } = await openOffice({ nodes });
  const number = open({ ...RISKY, 'src/cart.ts': 'export const a = 1; // NIT a\n' });
  await mesh.pass(MINUTE_MS);
  assert.equal(check(number), 'neutral');
  assert.match(checkAt(github.stateOf(number).head)?.summary ?? '', /Security: requested .* but not available/);
  assert.match(lastComment(), /> Security: Requested .* but not available/);
  const clean = open(RISKY);
  await mesh.pass(MINUTE_MS);
  const title = 'Reviewed: no open findings; requested, but not available: Security';
  assert.deepEqual([check(clean), checkAt(github.stateOf(clean).head)?.title], ['success', title]);
  await command(clean, 'why');
  assert.match(lastComment(), /^- Security: requested .* but not available/m);
});

test('one reviewer / without a code reviewer, specialists wait for no signal', async () => {
  const offers = ALL.filter((name) => name !== 'code-review-general');
  const nodes = NODES.map((each) => (each.role === 'general' ? { ...each, offers } : each));
  const { mesh, calls, open, check } = await openOffice({ nodes });
  const number = open({ 'src/cart.ts': flaw('index') });
  await mesh.pass(MINUTE_MS);
  assert.deepEqual([calls.sort(), check(number)], [['quality-assurance', 'security'], 'failure']);
});

test('one reviewer / a request still starts its specialist if the decision about it has no team', async () => {
  const dropTeam = (journal: Journal): Journal => ({
    get epoch() {
      return journal.epoch;
    },
    read: (position) => journal.read(position),
    onCommit: (listener) => journal.onCommit(listener),
    append: (record) => {
      if (record.type !== 'event' || !isStart(record)) return journal.append(record);
      const data = { ...record.event.data, asked: { generals: record.event.data.asked?.generals } };
      return journal.append({ ...record, event: { ...record.event, data } });
    },
  });
  const { mesh, calls, passes, open } = await openOffice({ journal: dropTeam });
  open(RISKY);
  await mesh.pass(SOON_MS);
  assert.deepEqual([mesh.records.some(isStart), calls, passes], [false, REQUESTED, [REQUESTED]]);
});

test('one reviewer / a person requests one specialist, or all reviewers', async () => {
  const { mesh, open, command, check, checkNames, lastComment } = await openOffice();
  const number = open(CLEAN);
  await mesh.pass(SOON_MS);
  assert.deepEqual(await command(number, 'review security'), ['security']);
  assert.deepEqual(await command(number, 'review Architecture, qa'), ['architecture', 'quality-assurance']);
  assert.deepEqual(await command(number, 'review please'), []);
  assert.match(lastComment(), /not understood\. After `review`, write a specialist \(`architecture`, `security`, `d/);
  const all = ['architecture', 'code-review', 'deployment', 'quality-assurance', 'security'];
  assert.deepEqual(await command(number, 'review full'), all);
  assert.deepEqual([check(number), checkNames()], ['success', [REVIEW_CHECK]]);
});

test('one reviewer / a specialist that an operator’s route names reads without a signal', async () => {
  const routes = mergeRoutes([{ match: { kind: 'pr_created' }, generals: ['security'] }], { reviewers: 'one' });
  const { mesh, calls, open } = await openOffice({ equip: (_node, office) => ({ ...office, routes }) });
  open(RISKY);
  await mesh.pass(SOON_MS);
  assert.deepEqual(calls.sort(), REQUESTED);
  assert.ok(!mesh.records.some(isStart));
});

test('one reviewer / why names a misspelt specialist in the repository’s settings', async () => {
  const { mesh, github, open, command, lastComment } = await openOffice();
  github.settings = 'reviews:\n  specialists:\n    - general: architecure\n';
  const number = open(CLEAN);
  await mesh.pass(SOON_MS);
  await command(number, 'why');
  assert.match(lastComment(), /Mistakes in the settings.*\.mindmesh\.yaml:3.*is not a specialist: use architecture/s);
});

test('one reviewer / why names a person’s request that waits for a node', async () => {
  const offers = ALL.filter((name) => name !== 'security-general');
  const nodes = NODES.map((each) => (each.role === 'general' ? { ...each, offers } : each));
  const { mesh, open, check, command, lastComment } = await openOffice({ nodes });
  const number = open(CLEAN);
  await mesh.pass(SOON_MS);
  await command(number, 'review');
  await command(number, 'why');
  assert.doesNotMatch(lastComment(), /Security/);
  await command(number, 'review security');
  assert.match(lastComment(), /^No agent is available.* The request is queued/);
  await command(number, 'why');
  assert.match(lastComment(), /^- Security: requested by a person, and queued/m);
  assert.equal(check(number), 'success');
});

const LARGE = { 'src/auth.ts': filler('auth', 2), 'src/cart.ts': filler('cart', 400) };

test('one reviewer / a specialist reads its field, and claims no more until a person requests it', async () => {
  const { mesh, github, prompts, open, check, command, lastComment } = await openOffice();
  const number = open(LARGE);
  await mesh.pass(SOON_MS);
  assert.match(prompts.security ?? '', /<<<FILES \w+\nsrc\/cart\.ts\n.*\n1 \+export const authLine0/s);
  assert.doesNotMatch(prompts.security ?? '', /cartLine/);
  assert.match(prompts['code-review'] ?? '', /\n 99 \+.*\n100 \+export const cartLine99/);
  assert.equal(check(number), 'success');
  await command(number, 'why');
  assert.match(lastComment(), /Security skipped 1 file outside its field/);
  github.push(number, { 'src/auth.ts': filler('auth', 3) });
  await mesh.pass(SOON_MS);
  await command(number, 'why');
  assert.match(lastComment(), /^- Security: reviewed the files of its field$/m);
  github.push(number, { 'src/more.ts': filler('more', 1) });
  await mesh.pass(SOON_MS);
  await command(number, 'review security');
  assert.match(prompts.security ?? '', /cartLine399/);
  await command(number, 'why');
  assert.match(lastComment(), /^- Security: reviewed this commit$/m);
});

test('one reviewer / a review of its field does not meet a request for a specialist', async () => {
  const { mesh, prompts, passes, open, check } = await openOffice();
  const number = open({ ...LARGE, ...RISKY });
  await mesh.pass(SOON_MS);
  assert.match(prompts.security ?? '', /priceLine0/);
  assert.deepEqual([check(number), passes[0]?.sort()], ['success', [...REQUESTED, 'security']]);
});
