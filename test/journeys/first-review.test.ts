import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventLine } from '../../protocols/api/operator.ts';
import {
  answerWith,
  finding,
  isAskedAs,
  isCheck,
  LOGIN,
  DEFECT as LOOSE_COMPARISON,
} from '../e2e/review-command/rig.ts';
import { missingLines } from '../host/readme-text.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { startEnterprise } from '../support/init-rig.ts';
import type { Mind } from '../support/model-servers/model-server.ts';
import { blocksOf, fillIn, openTutorial, readPage } from './manual.ts';
import {
  awaitEnd,
  awaitReview,
  connect,
  isChecked,
  listConcerns,
  MODEL_KEY,
  startInit,
  startModel,
  viewPull,
} from './services.ts';
import { Terminal } from './terminal.ts';

const [INIT_OUTPUT = '', , EXPLAIN_OUTPUT = ''] = blocksOf(readPage('docs/tutorials/first-review.md'), 'text');
const REQUEST = { general: 'quality-assurance-general', reason: 'No test covers the query.' };
const INJECTION = {
  severity: 'high',
  title: 'SQL injection',
  detail: 'The name is inserted into the query. Pass it as a parameter.',
  where: 'login.js',
  line: 2,
};

/** The code reviewer sees the defect, and later its fix. It requests one specialist, and another joins on a signal. */
const mind: Mind = (asked) => {
  if (isCheck(asked)) return finding()(asked);
  const sees = isAskedAs(asked, 'code-review');
  const [, open] = /<<<OPEN \w+\n(.*?)\nOPEN \w+>>>/s.exec(asked.text) ?? [];
  if (open === undefined) {
    const { value } = answerWith(sees ? [asked.text.includes('src/login.ts') ? LOOSE_COMPARISON : INJECTION] : []);
    return { value: sees ? { ...value, specialists: [REQUEST] } : value };
  }
  const settled = asked.text.includes('name = $1') ? JSON.parse(open).map(({ id }: { id: string }) => id) : [];
  return { value: { ...answerWith([]).value, settled } };
};

test('journey / connect a repository and get a review', async (t) => {
  const tutorial = openTutorial('first-review');
  const terminal = await Terminal.open(t);
  let onWrite = (_path: string): unknown => undefined;
  const { lab, github, target } = await startEnterprise(t, {
    repositories: ['acme/app', 'acme/web'].map((name) => ({ name, files: { 'README.md': '# App\n' } })),
    observe: ({ login, method, path }) => login === APP.login && method !== 'GET' && onWrite(path),
  });
  const alice = lab.as('alice');
  const prompts = await startModel(t, terminal, mind);
  await terminal.type('git init -q');
  terminal.write('.gitconfig', '[user]\nname = Alice\nemail = alice@example.com\n');
  assert.match(await terminal.type(tutorial.take('mindmesh version')), /^mindmesh \d/);

  const initLine = fillIn(tutorial.take('mindmesh init'), { 'acme/app': target });
  const runLine = tutorial.take('mindmesh run');
  const init = await startInit(terminal, `${initLine} --poll-interval 1s`);
  await terminal.until('init to ask for the node', () => init.printed().includes(runLine));
  // The second terminal has no variables of a model.
  delete terminal.env.OPENAI_API_KEY;
  delete terminal.env.OPENAI_BASE_URL;
  const node = await terminal.run(runLine);
  await terminal.until('the first poll', () => node.printed().includes('polling started'));
  const origin = { 'https://github.com/acme/app.git': lab.gitUrl('acme/app', 'alice') };
  await terminal.type(fillIn(tutorial.take('git clone'), origin));
  const number = await alice.openPull({ head: 'login', title: 'Add a login', body: '' });
  assert.equal(await init.ended, 0, init.printed() + node.printed());
  assert.match(init.printed(), /✓ Posted a response on acme\/app#1: http/);

  const first = await awaitReview(terminal, alice, number);
  assert.equal(first.comments.length, 1);
  assert.match(first.comments[0] ?? '', /\*\*high\*\* SQL injection .*login\.js:2/);
  assert.deepEqual([first.reviews, first.remarks], [['COMMENTED'], ['login.js:2']]);
  assert.deepEqual(first.checks, ['mindmesh: failure']);
  const readers = prompts.flatMap((text) => /You are ([a-z-]+)-general/.exec(text)?.[1] ?? []);
  assert.deepEqual(readers.sort(), ['code-review', 'quality-assurance', 'security']);
  assert.deepEqual(github.refused, [], 'the App has every permission that a first review needs');
  assert.deepEqual(missingLines(INIT_OUTPUT, init.printed()), []);
  assert.match(await terminal.type(tutorial.take('mindmesh ui')), /http:\/\/127\.0\.0\.1:\d+\/ui\/#code=/);
  const explained = await terminal.type(tutorial.take('mindmesh explain'));
  assert.deepEqual(missingLines(EXPLAIN_OUTPUT, explained), [], explained);

  // The node dies while it reports the check of the fix.
  onWrite = (path) => path.includes('/check-runs') && node.kill('SIGKILL');
  await terminal.type(tutorial.take('git commit -am'));
  tutorial.assertAllTaken();
  assert.equal(await node.ended, 'SIGKILL');
  onWrite = () => undefined;
  await alice.label(number, 'bug');
  const restarted = await terminal.run(runLine);
  await awaitEnd(terminal, 'pr_updated', `acme/app#${number}`);
  const second = await terminal.until('the summary of the fix', async () => {
    const view = await viewPull(alice, number);
    return view.comments[0]?.includes('**high**') || !isChecked(view) ? undefined : view;
  });
  assert.equal(second.comments.length, 1);
  const [remark] = await alice.all(`GET /repos/{owner}/{repo}/pulls/${number}/comments`);
  assert.equal(String(remark?.body).match(/✅ \*\*Resolved/g)?.length, 1);
  assert.deepEqual([second.reviews, second.remarks], [first.reviews, first.remarks]);
  assert.deepEqual(
    second.checks,
    first.checks.map((check) => check.replace(/: .*/, ': success')),
  );

  await awaitEnd(terminal, 'pr_labeled', `acme/app#${number}`);
  // The event of the requested specialist is a copy of `opened`.
  const events = (await terminal.json<EventLine[]>('mindmesh events')).filter(
    ({ eventId }) => !eventId.startsWith('replay:'),
  );
  assert.deepEqual(
    events.flatMap(({ type }) => /(?<=\.pull_request\.)(?:opened|synchronize|labeled)$/.exec(type) ?? []),
    ['labeled', 'synchronize', 'opened'],
  );
  assert.deepEqual(await listConcerns(terminal), []);
  assert.equal((await connect(terminal).doctor()).find(({ name }) => name === 'GitHub')?.state, 'ok');
  assert.doesNotMatch(await terminal.type('git status --porcelain'), /secrets|\.mindmesh\//);
  assert.ok(!(init.printed() + node.printed()).includes(MODEL_KEY));
  assert.match(await terminal.type('mindmesh init --timeout 1m'), /✓ Posted a response on acme\/app#1/);

  // The running node polls a further repository without a restart.
  const adding = terminal.start(`mindmesh init ${target.replace('/app', '/web')} --timeout 1m`);
  await terminal.until('the new repository to be polled', () =>
    /polling started.*acme\/web|acme\/web.*polling started/.test(restarted.printed()),
  );
  const web = lab.as('alice', 'acme/web');
  await web.push({ branch: 'login', files: { 'src/login.ts': LOGIN } });
  await web.openPull({ head: 'login', title: 'Add a login', body: '' });
  assert.equal(await adding.ended, 0, adding.printed());
  assert.match(adding.printed(), /✓ Posted a response on acme\/web#1: .*`mindmesh ui`/s);
  assert.doesNotMatch(adding.printed(), /Restart/);

  const changed = terminal.start('mindmesh init --effects comments,reviews');
  await changed.ended;
  assert.match(changed.printed(), /○ Restart .*effects\.checks/);
});
