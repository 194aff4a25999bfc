import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventLine } from '../../protocols/api/operator.ts';
import { answerWith, DEFECT, finding, isAskedAs, isCheck, LOGIN, STRICT_LOGIN } from '../e2e/review-command/rig.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { startEnterprise } from '../support/init-rig.ts';
import type { Mind } from '../support/model-servers/model-server.ts';
import { fillIn, readExamples } from './manual.ts';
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

const [INIT, RUN = ''] = readExamples('README.md', '## Connect a repository').commands;
const CHECK = 'quality-assurance-general';

/** Two generals see the defect, and later its fix: one writes reviews, the other a check. */
const mind: Mind = (asked) => {
  if (isCheck(asked)) return finding()(asked);
  const sees = isAskedAs(asked, 'code-review') || isAskedAs(asked, 'quality-assurance');
  const [, open] = /<<<OPEN \w+\n(.*?)\nOPEN \w+>>>/s.exec(asked.text) ?? [];
  if (open === undefined) return answerWith(sees ? [DEFECT] : []);
  const settled = asked.text.includes('a === b') ? JSON.parse(open).map(({ id }: { id: string }) => id) : [];
  return { value: { ...answerWith([]).value, settled } };
};

test('journey / connect a repository and get a review', async (t) => {
  const terminal = await Terminal.open(t);
  let onWrite = (_path: string): unknown => undefined;
  const { lab, github, target } = await startEnterprise(t, {
    repositories: ['acme/app', 'acme/web'].map((name) => ({ name, files: { 'README.md': '# App\n' } })),
    observe: ({ login, method, path }) => login === APP.login && method !== 'GET' && onWrite(path),
  });
  const alice = lab.as('alice');
  await startModel(t, terminal, mind);
  await terminal.type('git init -q');

  const init = await startInit(terminal, `${fillIn(INIT, { 'acme/app': target })} --poll-interval 1s`);
  await terminal.until('init to ask for the node', () => init.printed().includes(RUN));
  // The second terminal has no variables of a model.
  delete terminal.env.OPENAI_API_KEY;
  delete terminal.env.OPENAI_BASE_URL;
  const node = await terminal.run(RUN);
  await terminal.until('the first poll', () => node.printed().includes('polling started'));
  await alice.push({ branch: 'login', files: { 'src/login.ts': LOGIN } });
  const number = await alice.openPull({ head: 'login', title: 'Add a login', body: '' });
  assert.equal(await init.ended, 0, init.printed() + node.printed());
  assert.match(init.printed(), /✓ Posted a response on acme\/app#1: http/);

  const first = await awaitReview(terminal, alice, number);
  assert.equal(first.comments.length, 1);
  assert.match(first.comments[0] ?? '', /\*\*high\*\* Loose comparison .*src\/login\.ts:2/);
  assert.deepEqual([first.reviews, first.remarks], [['COMMENTED'], ['src/login.ts:2']]);
  assert.deepEqual(first.checks, ['mindmesh: failure', `${CHECK}: failure`]);
  assert.deepEqual(github.refused, [], 'the App has every permission that a first review needs');

  // The node dies while it reports the check of the fix.
  onWrite = (path) => path.includes('/check-runs') && node.kill('SIGKILL');
  await alice.push({ branch: 'login', files: { 'src/login.ts': STRICT_LOGIN } });
  assert.equal(await node.ended, 'SIGKILL');
  onWrite = () => undefined;
  await alice.label(number, 'bug');
  const restarted = await terminal.run(RUN);
  await awaitEnd(terminal, 'pr_updated', `acme/app#${number}`);
  const second = await terminal.until('the summary of the fix', async () => {
    const view = await viewPull(alice, number);
    return view.comments[0]?.includes('**high**') || !isChecked(view) ? undefined : view;
  });
  assert.equal(second.comments.length, 1);
  assert.deepEqual([second.reviews, second.remarks], [first.reviews, first.remarks]);
  assert.deepEqual(
    second.checks,
    first.checks.map((check) => check.replace(/: .*/, ': success')),
  );

  await awaitEnd(terminal, 'pr_labeled', `acme/app#${number}`);
  const events = await terminal.json<EventLine[]>('mindmesh events');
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
