import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AgentParts } from '../../../../../agents/context/task/agent-parts.ts';
import type { StepContext } from '../../../../../agents/context/task/step-context.ts';
import { createStepContext } from '../../../../../agents/context/task/step-context.ts';
import { getAnswerForm } from '../../../../../agents/review/default-workflow/answer-form.ts';
import {
  selectRequests,
  withRequests,
  withRuleFindings,
} from '../../../../../agents/review/default-workflow/first-reviewer.ts';
import { narrowScope } from '../../../../../agents/review/default-workflow/narrowing.ts';
import { judgeRelevance } from '../../../../../agents/review/default-workflow/relevance.ts';
import type { EarlierRemark } from '../../../../../agents/review/remarks/earlier-remarks.ts';
import { EMPTY_TRANSCRIPT } from '../../../../../agents/runtime/loop/transcript.ts';
import { loadGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { formReviewTeam } from '../../../../../protocols/work/review-team.ts';
import { createNoteAnalysis } from '../../../../../roles/general/workflow/analysis.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { defaultParts } from '../../../../fakes/agent-parts.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { type ForgeContent, MemoryForge } from '../../../../fakes/memory-forge.ts';

const { manifests, templates } = await loadGenerals({});
const SPECIALISTS = ['architecture', 'deployment', 'quality-assurance', 'security'];
const GENERALS = ['code-review', ...SPECIALISTS].map((name) => `${name}-general`);
const WORKFLOW = '.github/workflows/ci.yml';
const UNSAFE = edit('src/client.ts', 'connect({ rejectUnauthorized: false });');
const REMARK: EarlierRemark = {
  id: 'a1b2c3',
  head: 'a'.repeat(40),
  path: UNSAFE.path,
  severity: 'medium',
  title: 'TLS certificate verification is disabled',
  detail: '',
  state: 'open',
  isOwn: true,
  isByRules: true,
};
const REVIEWING = { head: 'b'.repeat(40), earlier: [REMARK], news: '' };

function edit(path: string, added = 'after', removed = 'before'): ChangedFile {
  return { path, status: 'modified', additions: 1, deletions: 1, patch: `@@ -1 +1 @@\n-${removed}\n+${added}` };
}

function createStep(name: string, content: ForgeContent, more: Partial<AgentParts> = {}, mode: 'one' | 'all' = 'one') {
  const event = pullRequestEvent();
  const general = { name: `${name}-general`, specialisations: [], concurrency: 1, capacity: 1 };
  const assignment = { eventId: event.id, slot: buildSlotId(general.name), attempt: 1, isRepeat: false };
  const task = {
    general,
    event,
    assignment,
    team: formReviewTeam(mode, GENERALS),
    signal: new AbortController().signal,
  };
  const forge = new MemoryForge({ repository: event.repository, ...content });
  const parts = { ...defaultParts(), manifests, templates, forge, tables: new MemoryDisk(), ...more };
  return createStepContext(task, parts as AgentParts);
}

function toScope(files: readonly ChangedFile[]) {
  return { files, change: files, isCut: false };
}

async function listReaders(file: ChangedFile, content: ForgeContent = {}, mode?: 'all'): Promise<string[]> {
  const readers: string[] = [];
  for (const name of SPECIALISTS) {
    const step = createStep(name, { files: { [file.path]: '' }, ...content, changed: [file] }, {}, mode);
    if ((await judgeRelevance(toScope([file]), EMPTY_TRANSCRIPT, step)).skipped === undefined) readers.push(name);
  }
  return readers;
}

test('general / specialists / an ordinary change has no signal', async () => {
  const paths = `src/orders.ts src/author.ts src/tokenizer.go src/api/users.ts config/codes.go src/deployment/plan.ts
    src/schema.ts src/auth/login.test.ts docs/authentication.md package.json db/queries.sql src/migrations/runner.ts
    test/deploy/app.yaml ${WORKFLOW}`.split(/\s+/);
  const bumps = [
    edit('Dockerfile', 'FROM node:24.2.0', 'FROM node:24.1.0'),
    edit('charts/app/Chart.yaml', 'version: 1.3.0', 'version: 1.2.9'),
    edit('.github/workflows/release.yml', '- uses: actions/checkout@v6', '- uses: actions/checkout@v5'),
  ];
  for (const file of [...paths.map((path) => edit(path)), ...bumps])
    assert.deepEqual(await listReaders(file), [], file.path);
});

test('general / specialists / a signal brings in the specialist of its field', async () => {
  const cases: readonly (readonly [ChangedFile, string])[] = [
    [edit('internal/auth/check.go'), 'security'],
    [edit('src/UserAuthService.java'), 'security'],
    [{ ...edit('src/misc.ts'), status: 'renamed', previousPath: 'src/auth.ts' }, 'security'],
    [edit('src/users.ts', "import bcrypt from 'bcrypt';"), 'security'],
    [edit(WORKFLOW, '  id-token: write'), 'security'],
    [UNSAFE, 'security'],
    [edit('src/auth.ts', '// check(user);', 'check(user);'), 'security'],
    [edit('src/auth.ts', '/*', '// Checks the user.'), 'security'],
    [edit('src/auth.ts', '/* Admins. */ allow();', '/* Admins. */'), 'security'],
    [edit('api/auth.go', '//go:build debug', '//go:build prod'), 'security'],
    [edit('deploy/app.yaml', 'replicas: 0', 'replicas: 3'), 'deployment'],
    [edit('web/Dockerfile.prod'), 'deployment'],
  ];
  for (const [file, name] of cases) assert.deepEqual(await listReaders(file), [name], file.path);
});

const COMMENTED = edit('api/ctrl_auth.go', '// Refresh renews a session.', '// Logout renews a session.');

test('general / specialists / comments, a deleted test or a migration alone have no signal', async () => {
  const files: readonly ChangedFile[] = [
    COMMENTED,
    edit('src/auth.ts', '/** Checks a user. */', ' * Checks.'),
    edit('Dockerfile', '# Small.', '# Tiny.'),
    { ...edit('src/users.ts'), patch: '@@ -1 +1,2 @@\n-a();\n+// Before bcrypt and requireAuth.\n+b();' },
    { ...edit('src/auth.test.ts'), status: 'removed' },
    edit('db/migrate/20260101_add_password.rb'),
    edit('db/migrations/2.sql'),
  ];
  for (const file of files) assert.deepEqual(await listReaders(file), [], file.path);
});

test('general / specialists / a team’s own signal still sees comments', async () => {
  const step = createStep('security', {}, { templates: { ...templates, hasOwnFiles: () => true } });
  assert.match((await judgeRelevance(toScope([COMMENTED]), EMPTY_TRANSCRIPT, step)).joined ?? '', /authentication/);
});

test('general / specialists / security reads an external author’s dependencies, but not those of an installed bot', async () => {
  const bump = edit('package-lock.json', '"version": "1.0.1"', '"version": "1.0.0"');
  const by = (author: string) => ({ permission: 'read', pullRequest: { author, association: 'NONE' } }) as const;
  assert.deepEqual(await listReaders(bump, by('mallory')), ['security']);
  assert.deepEqual(await listReaders(edit('src/orders.ts'), by('mallory')), []);
  assert.deepEqual(await listReaders(bump, by('dependabot[bot]')), []);
});

test('general / specialists / a repository asks for one always, or by paths', async () => {
  const files = { '.mindmesh.yaml': 'reviews: { specialists: [QA, { general: security, paths: billing/ }] }' };
  assert.deepEqual(await listReaders(edit('src/a.ts'), { files }), ['quality-assurance']);
  assert.deepEqual(await listReaders(edit('billing/a.ts'), { files }), ['quality-assurance', 'security']);
});

test('general / specialists / one reads without a signal if nobody else can do its work', async () => {
  const scope = toScope([edit('src/orders.ts')]);
  const step = createStep('security', {});
  const reviewer = manifests.get('code-review-general') ?? assert.fail();
  const narrowed = new Map([...manifests, [reviewer.name, { ...reviewer, trust: ['bot' as const] }]]);
  assert.deepEqual(
    [
      await judgeRelevance(scope, { ...EMPTY_TRANSCRIPT, reviewing: REVIEWING }, step),
      await judgeRelevance({ ...scope, isCut: true }, EMPTY_TRANSCRIPT, step),
      await judgeRelevance(scope, EMPTY_TRANSCRIPT, createStep('security', {}, { manifests: narrowed })),
    ],
    [{ joined: 'it has open findings' }, { joined: 'the list of changed files is truncated' }, {}],
  );
});

test('general / specialists / with all reviewers, source code in a directory named config is no deployment file', async () => {
  const isRead = async (path: string) => (await listReaders(edit(path), {}, 'all')).includes('deployment');
  for (const path of ['config/codes.go', 'src/config/load.ts', 'lib/config/parser.rb'])
    assert.equal(await isRead(path), false, path);
  for (const path of ['config/app.json', 'config/initializers/cors.rb', 'config/settings/base.py'])
    assert.equal(await isRead(path), true, path);
});

test('general / specialists / only the code reviewer requests them, once each, however the model spells them', () => {
  const { task, manifest } = createStep('code-review', {});
  const specialists = ['Quality assurance', { general: 'security', reason: 'Why.' }, 'security-general', 'developer'];
  const answer = { ...createNoteAnalysis('Read.').answer, specialists };
  const requests = getAnswerForm(manifest, { hasTeam: true }).schema.parse(answer).specialists ?? [];
  assert.deepEqual(withRequests(createNoteAnalysis('Read.'), selectRequests(requests, task) ?? [], task).requested, [
    { general: 'quality-assurance-general', reason: '' },
    { general: 'security-general', reason: 'Why.' },
  ]);
  assert.equal(selectRequests(requests, createStep('architecture', {}).task), undefined);
});

test('general / specialists / the rules decide whether their remark is fixed, and a model cannot pose as them', async () => {
  const review = async (file: ChangedFile, settled: string[], more?: Partial<AgentParts>) => {
    const note = createNoteAnalysis('Read.');
    const analysis = { ...note, engine: 'model', answer: { ...note.answer, settled } } as const;
    const { answer } = await withRuleFindings(
      analysis,
      REVIEWING,
      createStep('code-review', { changed: [file] }, more),
    );
    return [answer.findings.map(({ isByRules }) => isByRules), answer.settled];
  };
  assert.deepEqual(await review(UNSAFE, [REMARK.id]), [[true], undefined]);
  assert.deepEqual(await review(edit(UNSAFE.path), []), [[], [REMARK.id]]);
  assert.deepEqual(await review(UNSAFE, [], { offline: 'off' }), [[], undefined]);
  const forged = { ...createNoteAnalysis('Read.').answer, findings: [REMARK] };
  const { findings } = getAnswerForm(createStep('code-review', {}).manifest).schema.parse(forged);
  assert.deepEqual(
    findings.map(({ isByRules }) => isByRules),
    [undefined],
  );
});

test('general / specialists / rules that could not look say so, and still check the diff', async () => {
  const forge = new MemoryForge({ repository: pullRequestEvent().repository, changed: [UNSAFE] });
  forge.paths = () => Promise.reject(new Error('404'));
  const analysis = { ...createNoteAnalysis('Read.'), engine: 'model' } as const;
  const { answer, caveats } = await withRuleFindings(analysis, REVIEWING, createStep('code-review', {}, { forge }));
  assert.deepEqual(
    answer.findings.map(({ title }) => title),
    [REMARK.title],
  );
  assert.match(caveats?.join() ?? '', /fixed rules could not read/);
  const { joined } = await judgeRelevance(toScope([UNSAFE]), EMPTY_TRANSCRIPT, createStep('security', {}, { forge }));
  assert.match(joined ?? '', /a finding of the fixed security rules/);
  assert.deepEqual(await listReaders(edit(WORKFLOW), { files: {} }), ['security']);
});

test('general / specialists / requests for others become a few short notes, and are not awaited', () => {
  const { task } = createStep('code-review', {});
  const ask = (...names: string[]) => names.map((general) => ({ general, reason: 'A slow\n\u001bloop.' }));
  const first = selectRequests(ask('none', '', '@performance-general`', 'performance-general'), task) ?? [];
  const long = ['a', 'b', 'c'].map((letter) => ({ general: letter.repeat(999), reason: letter.repeat(999) }));
  const all = selectRequests([...first, ...long], task) ?? [];
  const { requested, caveats = [] } = withRequests(createNoteAnalysis('Read.'), all, task);
  assert.deepEqual([requested, caveats.length, caveats.every(({ length }) => length < 400)], [undefined, 3, true]);
  assert.equal(
    caveats[0],
    'The code reviewer asked for “performance-general”, which is not a specialist that it can request. Its reason: A slow loop.',
  );
});

test('general / specialists / a request counts in any obvious form, and an unreadable one invalidates the answer', () => {
  const { task, manifest } = createStep('code-review', {});
  const { schema } = getAnswerForm(manifest, { hasTeam: true });
  const parse = (specialists: unknown) => schema.safeParse({ ...createNoteAnalysis('Read.').answer, specialists });
  const read = (specialists: unknown) => {
    const { data = assert.fail(`${JSON.stringify(specialists)} is invalid`) } = parse(specialists);
    return selectRequests(data.specialists ?? [], task)?.map(({ general }) => general);
  };
  const forms = [
    'security',
    ['`security-general`'],
    ['Security specialist', null],
    'security: the query is built from input',
    { general: 'security' },
    [{ name: 'Security', reason: null }],
  ];
  for (const form of forms) assert.deepEqual(read(form), ['security-general'], JSON.stringify(form));
  for (const both of ['QA, security', ['Quality assurance and security']])
    assert.deepEqual(read(both), ['quality-assurance-general', 'security-general']);
  for (const none of [undefined, null, false, '', 'none', [], {}]) assert.equal(read(none), undefined);
  for (const unreadable of [true, 1, [['security']], { security: true }, [{ reason: 'It builds SQL.' }]])
    assert.equal(parse(unreadable).success, false, JSON.stringify(unreadable));
});

test('general / specialists / an added, removed or moved access check calls for security', async () => {
  const checks = {
    'src/Web.java': '.requestMatchers("/admin/**").hasRole("ADMIN")',
    'src/Orders.kt': '@PreAuthorize("#id == principal.id")',
    'Api/Orders.cs': '[Authorize(Roles = "Admin")]',
    'shop/views.py': '@login_required',
    'shop/api.py': 'permission_classes = [IsAdminUser]',
    'app/controllers/orders_controller.rb': 'skip_before_action :authenticate_user!',
    'routes/web.php': "Route::get('/a')->middleware('auth');",
    'src/orders.controller.ts': '@UseGuards(AdminGuard)',
    'server/routes.go': 'r.Use(RequireAuth)',
  };
  for (const [path, line] of Object.entries(checks)) {
    const moved = { ...edit(path), patch: `@@ -1,2 +1,2 @@\n-${line}\n other\n+${line}` };
    for (const file of [edit(path, line), edit(path, '', line), moved])
      assert.deepEqual(await listReaders(file), ['security'], JSON.stringify(file));
    const nearby = { ...edit(path), patch: `@@ -1,2 +1,2 @@\n ${line}\n-a\n+b` };
    for (const file of [edit(path, `  ${line}`, line), edit(`tests/${path}`, line), nearby])
      assert.deepEqual(await listReaders(file), [], JSON.stringify(file));
  }
  const list = (lines: string) => ({
    ...edit('shop/api.py'),
    patch: `@@ -1,3 +1,3 @@\n permission_classes = [\n${lines}`,
  });
  assert.deepEqual(await listReaders(list('-  IsAdminUser,\n+  Everybody,\n ]')), ['security']);
  assert.deepEqual(await listReaders(list('   IsAdminUser,\n ]\n+  size = 1')), []);
  assert.deepEqual(await listReaders(edit('app/policies/order_policy.rb')), ['security']);
  assert.deepEqual(await listReaders(edit('shop/views.py', 'from django import login_required')), []);
  const pushed = { ...toScope([edit('shop/views.py')]), files: [edit('shop/views.py', '', '@login_required')] };
  const { joined } = await judgeRelevance(pushed, EMPTY_TRANSCRIPT, createStep('security', {}));
  assert.match(joined ?? '', /access check/);
});

const PAGE = edit('templates/page.html', '<p>Text</p>'.repeat(1_000));

async function listShown(files: readonly ChangedFile[], step: StepContext, earlier: EarlierRemark[] = []) {
  const state = { ...EMPTY_TRANSCRIPT, reviewing: { ...REVIEWING, earlier } };
  const { joined } = await judgeRelevance(toScope(files), state, step);
  return (await narrowScope(toScope(files), { ...state, joined }, step)).files;
}

test('general / specialists / one that a signal calls reads all files of its field, and no others', async () => {
  const fields = {
    deployment: [edit('Dockerfile'), edit('db/migrate/1.rb')],
    security: [UNSAFE, edit('shop/views.py', '', '@login_required'), edit('Dockerfile')],
  };
  for (const [name, field] of Object.entries(fields)) {
    const changed = [...field, PAGE, edit('src/orders.ts')];
    const files = Object.fromEntries(changed.map(({ path }) => [path, '']));
    assert.deepEqual(await listShown(changed, createStep(name, { files, changed })), field, name);
  }
});

test('general / specialists / security reads code with headers, secrets or decryption, but does not join for it', async () => {
  const lines = {
    'api/a.js': "if (request.headers['x-partner'] !== expected) return;",
    'api/b.js': "const partner = req.get('X-Partner');",
    'api/c.go': 'partner := r.Header.Get("X-Partner")',
    'api/D.java': 'void load(@RequestHeader String partner) {',
    'api/e.php': "$partner = $_SERVER['HTTP_X_PARTNER'];",
    'api/f.py': "expected = os.environ['PARTNER']",
    'api/g.rb': "expected = ENV.fetch('PARTNER')",
    'api/H.cs': 'if (given != options.ApiKey) return;',
    'api/i.ts': 'const reader = createDecipheriv(mode, key, iv);',
    'api/j.rs': 'let plain = vault.decrypt(data)?;',
  };
  const field = Object.entries(lines).flatMap(([path, line]) => [
    edit(path, line),
    edit(`removed/${path}`, '', line),
    { ...edit(`beside/${path}`), patch: `@@ -1,2 +1 @@\n ${line}\n-stop();` },
  ]);
  for (const file of field) assert.deepEqual(await listReaders(file), [], file.path);
  const others = [
    edit('test/a.js', lines['api/a.js']),
    edit('web/page.tsx', '<Header title={title} />'),
    edit('src/orders.ts', '// No secret.'),
  ];
  const signal = edit('src/oauth/scope.js');
  const changed = [signal, ...field, PAGE, ...others];
  assert.deepEqual(await listShown(changed, createStep('security', { changed })), [signal, ...field]);
});

test('general / specialists / one reads other fields if it was chosen or changed, has a remark, or they are small', async () => {
  const files = [edit('Dockerfile'), PAGE];
  const step = createStep('deployment', {});
  const { task, parts } = step;
  const general = task.general.name;
  const event = { ...task.event, data: { ...task.event.data, asked: { generals: [general] } } };
  const steps: Record<string, StepContext> = {
    person: { ...step, task: { ...task, event } },
    reviewer: { ...step, task: { ...task, team: { specialists: [general], requested: [{ general, reason: '' }] } } },
    repository: createStep('deployment', { files: { '.mindmesh.yaml': 'reviews: { specialists: [deployment] }' } }),
    all: createStep('deployment', {}, {}, 'all'),
    extended: createStep('deployment', {}, { customisations: new Map([[general, { instructions: 'Read HTML.' }]]) }),
    replaced: createStep('deployment', {}, { templates: { ...parts.templates, hasOwnFiles: () => true } }),
  };
  for (const [name, each] of Object.entries(steps)) assert.deepEqual(await listShown(files, each), files, name);
  assert.deepEqual(await listShown(files, step, [REMARK]), files);
  assert.equal((await listShown([edit('Dockerfile'), edit(PAGE.path)], step)).length, 2);
});
