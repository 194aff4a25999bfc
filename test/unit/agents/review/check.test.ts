import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkFindings, MIN_CHECK_TIMEOUT_MS } from '../../../../agents/review/check/check-findings.ts';
import { computeCheckDeadline } from '../../../../agents/review/check/recorded-check.ts';
import { loadJudgements } from '../../../../agents/review/queries/judgements.ts';
import { collectRemarks } from '../../../../agents/review/remarks/remarks.ts';
import { loadTemplates } from '../../../../daemon/adapters/templates/templates.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { Finding } from '../../../../protocols/work/result.ts';
import type { Model, TurnRequest } from '../../../../roles/ports/models/model.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { answerCheck, type Decide } from '../../../fakes/findings-check.ts';
import { ManualClock, manualRuntime } from '../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../fakes/memory-disk.ts';
import { MemoryForge } from '../../../fakes/memory-forge.ts';
import { asks, PullWorld, reviewNode, type Said, says } from '../../../fakes/review-node.ts';
import { FAULT, HEADS, reviewOf } from '../../../fakes/reviews.ts';
import { replyWith, ScriptedModel } from '../../../fakes/scripted-model.ts';

const GATHERED = 1_000;
const TEMPLATES = loadTemplates();
const OTHER: Finding = { ...FAULT, severity: 'medium', title: 'Logs the name', detail: 'It is private.', line: 3 };
const REJECTED = { verdict: 'false-alarm', reason: 'Line 1 handles it.' };

class CheckingModel implements Model {
  readonly requests: TurnRequest[] = [];
  readonly #decide: Decide | undefined;
  promptTokens = () => Number.POSITIVE_INFINITY;

  constructor(decide?: Decide) {
    this.#decide = decide;
  }

  get prompt(): string {
    return this.requests.at(-1)?.messages.at(-1)?.text ?? '';
  }

  async turn<T>(request: TurnRequest<T>) {
    this.requests.push(request);
    return replyWith(request, { value: answerCheck(this.prompt, this.#decide) });
  }
}

async function publish(model: Model | undefined, said: Said) {
  const options = { clock: new ManualClock(), world: new PullWorld(), disk: new MemoryDisk() };
  const node = await reviewNode('a', { ...options, checking: { model, templates: TEMPLATES } });
  await asks(node, 1, ['security']);
  await says(node, 1, 'security', said, true);
  await options.clock.advance(GATHERED);
  const read = () => [...options.world.texts('review'), ...options.world.texts('comment')].join('\n');
  return { ...options, node, read };
}

test('review / check / a rejected finding is shown nowhere, and the call is booked for the large class', async () => {
  const model = new CheckingModel(({ title }) => (title === FAULT.title ? REJECTED : undefined));
  const { read } = await publish(model, { findings: [FAULT, OTHER] });
  assert.match(read(), /Logs the name/);
  assert.doesNotMatch(read(), /Compares/);
  assert.deepEqual(
    model.requests.map(({ modelClass, spender }) => [modelClass, spender?.general, spender?.repository]),
    [['large', 'pull-request-summary', 'acme/app']],
  );
});

test('review / check / if all is rejected there is no comment, and a restart neither asks again nor flips', async () => {
  const { node, read, ...options } = await publish(new CheckingModel(() => REJECTED), {});
  await node.publisher.stop();
  await node.replica.stop();
  const model = new CheckingModel();
  const again = await reviewNode('a', { ...options, checking: { model, templates: TEMPLATES } });
  await asks(again, 2, ['code-review']);
  await says(again, 2, 'code-review', { findings: [] }, true);
  await options.clock.advance(GATHERED);
  assert.deepEqual([read(), model.requests], ['', []]);
});

test('review / check / one problem in other words is one remark, and two on one line stay two', async () => {
  const twin = { ...FAULT, title: 'Timing attack', detail: 'Others can measure it.', line: 1 };
  const model = new CheckingModel(({ title }, [first]) =>
    title === twin.title ? { verdict: 'duplicate', duplicateOf: first?.id } : undefined,
  );
  const { read } = await publish(model, { findings: [FAULT, twin, { ...OTHER, line: undefined }] });
  assert.match(read(), /^New findings in the code: 1 .*^### 2 findings, 1 serious/ms);
});

test('review / check / only a minor finding is merged into a dismissed one', async () => {
  const model = new CheckingModel(({ id }) =>
    id === 'aaaaaa' ? undefined : { verdict: 'duplicate', duplicateOf: 'aaaaaa' },
  );
  const { clock, world, node, read } = await publish(model, { note: { repeats: { 0: 'aaaaaa' } } });
  const thread = { id: 'T1', remark: 'aaaaaa', path: 'src/login.ts', line: 2, head: HEADS[0], text: '' };
  world.threads.push({ ...thread, isAnswered: false, isResolved: true, resolvedBy: 'bob' });
  await asks(node, 2, ['code-review']);
  const findings = [OTHER, { ...FAULT, title: 'Accepts an empty password', detail: 'Reject it.', line: 1 }];
  await says(node, 2, 'code-review', { findings }, true);
  await clock.advance(GATHERED);
  assert.match(read(), /^### 1 serious finding · 1 serious finding dismissed by bob\n.*Accepts an empty password/ms);
});

const INJECTION: Finding = { ...FAULT, title: 'SQL injection in the user name', detail: 'Bind the name.' };
const LEAK: Finding = { ...OTHER, line: 2, title: 'The user name is logged', detail: 'Mask it first.' };
/** Current nodes give every finding an id of its own. */
const ALIKE: Said = { findings: [INJECTION, LEAK], note: { repeats: { 0: 'aaaaaa', 1: 'bbbbbb' } } };
const decideOn = (id: string, answer: object) => new CheckingModel((each) => (each.id === id ? answer : undefined));

const LOOKALIKES: Readonly<Record<string, { model: () => Model | undefined; shows: readonly string[] }>> = {
  'lets both stand': { model: () => new CheckingModel(), shows: [INJECTION.detail, LEAK.detail] },
  'rejects the first': { model: () => decideOn('aaaaaa', REJECTED), shows: [LEAK.detail] },
  'rejects the second': { model: () => decideOn('bbbbbb', REJECTED), shows: [INJECTION.detail] },
  'rejects one and omits the other': {
    model: () => new CheckingModel(({ id }) => (id === 'aaaaaa' ? REJECTED : { id: 'ffffff' })),
    shows: [LEAK.detail],
  },
  'calls one a duplicate': {
    model: () => decideOn('aaaaaa', { verdict: 'duplicate', duplicateOf: 'bbbbbb' }),
    shows: [LEAK.detail],
  },
  fails: { model: () => new ScriptedModel(), shows: [INJECTION.detail, 'Also reported as'] },
  'has no model': { model: () => undefined, shows: [INJECTION.detail, 'Also reported as'] },
};
for (const [id, { model, shows }] of Object.entries(LOOKALIKES)) {
  test(`review / check / two findings on one line that read alike, if the check ${id}`, async () => {
    const { world } = await publish(model(), ALIKE);
    const posted = JSON.stringify(world.written.review.items);
    const texts = [INJECTION.detail, LEAK.detail, 'Also reported as'];
    assert.deepEqual(
      texts.filter((text) => posted.includes(text)),
      shows,
    );
  });
}

test('review / check / a later finding that reads like a posted remark is compared with it, once', async () => {
  const model = new CheckingModel();
  const { node, clock, read } = await publish(model, { findings: [INJECTION], note: { repeats: { 0: 'aaaaaa' } } });
  for (const [number, findings] of [[2, [LEAK]] as const, [3, []] as const]) {
    await asks(node, number, ['code-review']);
    await says(node, number, 'code-review', { findings, note: { repeats: { 0: 'bbbbbb' } } }, true);
    await clock.advance(GATHERED);
  }
  assert.equal(model.requests.length, 2);
  assert.match(model.prompt, /<<<FINDINGS.*is logged.*<<<EARLIER.*SQL injection/s);
  assert.match(read(), /^### 2 findings, 1 serious.*Mask it first/ms);
});

test('review / check / a later finding that reads like two remarks is checked, and replaces neither', async () => {
  const model = decideOn('cccccc', REJECTED);
  const { node, clock, read } = await publish(model, ALIKE);
  const third: Finding = { ...INJECTION, severity: 'critical', title: 'The user name is empty', detail: 'Invented.' };
  await asks(node, 2, ['code-review']);
  await says(node, 2, 'code-review', { findings: [third], note: { repeats: { 0: 'cccccc' } } }, true);
  await clock.advance(GATHERED);
  assert.match(model.prompt, /<<<FINDINGS.*is empty.*<<<EARLIER/s);
  assert.match(read(), /^### 2 findings, 1 serious/m);
  assert.doesNotMatch(read(), /is empty|Invented/);
});

test('review / check / may take as long as model.timeout, and other nodes learn that from the records', async () => {
  const timeoutMs = 10 * MIN_CHECK_TIMEOUT_MS;
  const model = Object.assign(new ScriptedModel('hang deaf'), { timeoutMs: () => timeoutMs });
  const { clock, disk, read } = await publish(model, {});
  await clock.advance(timeoutMs - GATHERED);
  const judgements = await loadJudgements('acme/app#7', disk);
  assert.deepEqual([read(), computeCheckDeadline({ judgements }, 0)], ['', Number(judgements[0]?.at) + timeoutMs]);
  await clock.advance(GATHERED);
  assert.match(read(), /Compares with ==/);
});

const NOT_ASKED: Readonly<Record<string, Said>> = {
  'no findings': { findings: [] },
  'facts of rules': { engine: 'offline-rules' },
  'wishes for tests alone': { findings: [{ ...FAULT, kind: 'test' }] },
};
for (const [id, said] of Object.entries(NOT_ASKED)) {
  test(`review / check / asks no model about ${id}`, async () => {
    const model = new CheckingModel();
    await publish(model, said);
    assert.deepEqual(model.requests, []);
  });
}

const ALONE = { oneReviewer: true } as const;

test('review / check / with all reviewers, a minor finding of one of them is checked', async () => {
  const model = new CheckingModel();
  await publish(model, { findings: [OTHER] });
  assert.equal(model.requests.length, 1);
});

test('review / check / with one reviewer, a serious finding has the minor ones checked too', async () => {
  const model = new CheckingModel();
  await publish(model, { findings: [FAULT, OTHER], note: ALONE });
  assert.match(model.prompt, /Compares with ==.*Logs the name/s);
});

test('review / check / with one reviewer, minor findings are posted without a call, and not as unchecked', async () => {
  const model = new CheckingModel();
  for (const each of [model, undefined]) {
    const { disk, read } = await publish(each, { findings: [OTHER, { ...FAULT, kind: 'test' }], note: ALONE });
    assert.match(read(), /Logs the name/);
    const judgements = await loadJudgements('acme/app#7', disk);
    assert.deepEqual(
      judgements.map(({ remarks, isSkipped, unchecked }) => [remarks.length, isSkipped, unchecked]),
      [[2, true, undefined]],
    );
    assert.equal(computeCheckDeadline({ judgements }, 5), 0);
  }
  assert.deepEqual(model.requests, []);
});

test('review / check / with one reviewer, minor defects of a specialist as well are compared', async () => {
  const model = new CheckingModel();
  const options = { clock: new ManualClock(), world: new PullWorld(), disk: new MemoryDisk() };
  const node = await reviewNode('a', { ...options, checking: { model, templates: TEMPLATES } });
  await asks(node, 1, ['code-review', 'security']);
  await says(node, 1, 'code-review', { findings: [OTHER], note: ALONE });
  await says(node, 1, 'security', { findings: [{ ...FAULT, severity: 'low' }], note: ALONE }, true);
  await options.clock.advance(GATHERED);
  assert.equal(model.requests.length, 1);
});

const LATER: Readonly<Record<string, { general: string; finding: Partial<Finding>; isChecked: boolean }>> = {
  'beside the reviewer’s earlier remark': { general: 'security', finding: { line: 2 }, isChecked: true },
  'far from the reviewer’s earlier remark': { general: 'security', finding: { line: 40 }, isChecked: false },
  'in the file of another reviewer’s remark': { general: 'code-review', finding: { line: 40 }, isChecked: true },
  'in another file': { general: 'code-review', finding: { where: 'src/other.ts' }, isChecked: false },
  'that is serious': { general: 'security', finding: { line: 40, severity: 'high' }, isChecked: true },
};
for (const [id, { general, finding, isChecked }] of Object.entries(LATER)) {
  test(`review / check / with one reviewer, a later finding ${id} is ${isChecked ? '' : 'not '}checked`, async () => {
    const model = new CheckingModel();
    const { node, clock, read } = await publish(model, { findings: [OTHER], note: ALONE });
    const later = { ...OTHER, title: 'Prints personal data', detail: 'Mask it.', ...finding };
    await asks(node, 2, [general]);
    await says(node, 2, general, { findings: [later], note: ALONE }, true);
    await clock.advance(GATHERED);
    assert.match(read(), /Prints personal data/);
    // What was posted without a check is never rejected afterwards.
    const asked = model.requests.map(() => answerCheck(model.prompt).verdicts.length);
    assert.deepEqual(asked, isChecked ? [1] : []);
  });
}

const FAILING: Readonly<Record<string, () => Model | undefined>> = {
  'is not there': () => undefined,
  refuses: () => new ScriptedModel(new MeshError('model-refused', { model: 'm', problem: 'no quota' })),
  'answers with a review': () => new ScriptedModel(),
  'never answers': () => new ScriptedModel('hang deaf'),
};
for (const [id, create] of Object.entries(FAILING)) {
  test(`review / check / findings are published unchecked if the model ${id}`, async () => {
    const { clock, disk, read } = await publish(create(), {});
    await clock.advance(MIN_CHECK_TIMEOUT_MS);
    assert.match(read(), /Compares with ==/);
    assert.equal((await loadJudgements('acme/app#7', disk)).find(({ unchecked }) => unchecked)?.unchecked?.count, 1);
  });
}

const DOUBTS: Readonly<Record<string, Decide>> = {
  'omits it': () => ({ id: 'ffffff', ...REJECTED }),
  'gives no reason': () => ({ ...REJECTED, reason: ' ' }),
  'merges it into nothing': () => ({ verdict: 'duplicate', duplicateOf: 'ffffff' }),
  'merges it into a wish': ({ title }, all) =>
    title === FAULT.title ? { verdict: 'duplicate', duplicateOf: all[1]?.id } : undefined,
};
for (const [id, decide] of Object.entries(DOUBTS)) {
  test(`review / check / a finding stands if the answer ${id}`, async () => {
    const { read } = await publish(new CheckingModel(decide), { findings: [FAULT, { ...OTHER, kind: 'test' }] });
    assert.match(read(), /^### 1 serious finding.*1 suggested test/ms);
  });
}

test('review / check / a standby waits for a check that has begun, but not for ever', () => {
  const begun = { at: 1_000, remarks: [], verdicts: [] };
  const ended = { at: 9_000, remarks: ['aaaaaa'], verdicts: [] };
  assert.deepEqual(
    [[], [begun], [begun, ended], [ended]].map((judgements) => computeCheckDeadline({ judgements }, 5)),
    [0, 1_005 + MIN_CHECK_TIMEOUT_MS, 9_005, 0],
  );
});

function check(findings: readonly Finding[], model: Model, paths: readonly string[] | undefined) {
  const code = `const token = 'ghp_${'a'.repeat(36)}';\nreturn a == b;\nlog(name);\n`;
  const modified = {
    status: 'modified',
    additions: 1,
    deletions: 1,
    patch: '@@ -2 +2 @@\n-old();\n+return a == b;',
  } as const;
  const forge = new MemoryForge({
    files: { 'src/login.ts': code, 'private/key.ts': 'confidential' },
    changed: ['src/login.ts', 'private/key.ts'].map((path) => ({ path, ...modified })),
  });
  const input = { repository: 'acme/app', number: 7, commits: { base: HEADS[1], head: HEADS[0] }, paths };
  const parts = { forge, model, templates: TEMPLATES, redact: maskSecrets, runtime: manualRuntime() };
  const remarks = collectRemarks([reviewOf('security', findings)]);
  return checkFindings({ ...input, remarks }, parts, new AbortController().signal);
}

test('review / check / the model sees code and diff, fenced, masked and within the exclusions', async () => {
  const model = new CheckingModel();
  const { unchecked } = await check([FAULT, { ...OTHER, where: 'private/key.ts' }], model, ['!private']);
  assert.match(model.prompt, /<<<CODE \w+\n.*\n\t-old\(\);\n2\t\+return a == b;\n3\t log\(name\);\nCODE \w+>>>$/s);
  assert.doesNotMatch(model.prompt, /ghp_|confidential|private/);
  assert.equal(unchecked?.count, 1);
});

test('review / check / a finding that the answer omits counts as unchecked', async () => {
  const model = new CheckingModel(({ title }) => (title === OTHER.title ? { id: 'ffffff' } : undefined));
  const { unchecked } = await check([FAULT, OTHER], model, []);
  assert.deepEqual(unchecked, { count: 1, problem: 'the model returned no usable verdict' });
});

test('review / check / a finding is not rejected by a model that saw none of its code', async () => {
  const caller = { ...OTHER, where: 'src/caller.ts' };
  for (const unseen of [caller, { ...OTHER, kind: 'test' as const }]) {
    const { verdicts, unchecked } = await check([FAULT, unseen], new CheckingModel(() => REJECTED), []);
    assert.deepEqual([verdicts.map(({ title }) => title), unchecked?.count], [[FAULT.title], 1]);
  }
});

test('review / check / with unknown exclusions the model sees nothing', async () => {
  const model = new CheckingModel();
  assert.deepEqual([(await check([FAULT], model, undefined)).unchecked?.count, model.requests], [1, []]);
});

test('review / check / a small model gets the most severe findings, and the others are counted', async () => {
  const model = new CheckingModel();
  model.promptTokens = () => 2_500;
  const nits = Array.from({ length: 30 }, (_, i) => ({
    ...OTHER,
    title: `Nit ${i}`,
    detail: 'No. '.repeat(99),
    line: 9 * i + 9,
  }));
  const { unchecked } = await check([...nits, FAULT], model, []);
  assert.match(model.prompt, /Compares with ==/);
  assert.equal(unchecked?.count, 30 - (model.prompt.match(/Nit \d/g)?.length ?? 0));
  assert.ok(Buffer.byteLength(model.prompt) < 7_500);
});
