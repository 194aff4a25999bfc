import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { LocalReviewView } from '../../../protocols/api/review.ts';
import type { Mind } from '../../support/model-servers/model-server.ts';
import { waitFor } from '../../support/wait-for.ts';
import { answerWith, DEFECT, finding, isAskedAs, isCheck, LOGIN, startRig } from './rig.ts';

const ORDERS = {
  'src/orders.ts': "export const find = (db, id) => db.query('select * from orders where id=' + id);\n",
};
const INJECTION = { ...DEFECT, title: 'SQL injection', where: 'src/orders.ts', line: 1 };

function listReaders({ generals }: LocalReviewView): string[] {
  return generals.flatMap(({ name, engine }) => (engine === 'model' ? name.replace('-general', '') : [])).sort();
}

/** The code reviewer finds the injection, and requests security. */
function requesting(security: Mind): Mind {
  const specialists = [{ general: 'security-general', reason: 'The id reaches a query.' }, 'performance'];
  return (asked) => {
    if (isCheck(asked)) return finding()(asked);
    return isAskedAs(asked, 'security')
      ? security(asked)
      : { value: { ...answerWith([INJECTION]).value, specialists } };
  };
}

test('e2e / review command / a vulnerability in a file without any signal is the code reviewer’s job', async (t) => {
  const rig = await startRig(t, finding(INJECTION));
  rig.write(ORDERS);
  const { code, out } = await rig.review(['--fail-on', 'high']);
  assert.deepEqual([code, rig.asked.map(isCheck)], [1, [false, true]]);
  const text = rig.asked[0]?.text ?? '';
  assert.match(text.slice(text.indexOf('You are code-review-general')), /vulnerabilit/i);
  assert.doesNotMatch(text, /Other agents cover vulnerabilities/);
  assert.match(out, /SQL injection\n {2}src\/orders\.ts:1 · Code review\n/);
  assert.match(
    out.replaceAll('\n', ' '),
    /Skipped without calling a model: Architecture, Security, Deployment, Quality assurance \(no signal, and not requested\)\./,
  );
});

test('e2e / review command / the flag, the key, a route and --general choose the reviewers', async (t) => {
  const rig = await startRig(t, finding());
  rig.write(ORDERS);
  const readers = async (config: string, ...args: string[]) => {
    rig.write({ 'config.yaml': config }, rig.home);
    return listReaders(await rig.json(['--config', join(rig.home, 'config.yaml'), ...args]));
  };
  const all = ['code-review', 'quality-assurance', 'security'];
  const route = 'routes: [{ match: { kind: pr_created }, generals: [security] }]\n';
  assert.deepEqual(await readers('', '--reviewers', 'all'), all);
  assert.deepEqual(await readers('routing: { reviewers: all }'), all);
  assert.deepEqual(await readers('routing: { reviewers: all }', '--reviewers', 'one'), ['code-review']);
  assert.deepEqual(await readers(route), ['code-review', 'security']);
  assert.deepEqual(await readers('', '--general', 'architecture,code-review'), ['architecture', 'code-review']);
  assert.deepEqual(await readers('routes: [{ name: pr-created, enabled: false }]'), ['quality-assurance']);
});

test('e2e / review command / a requested specialist reads afterwards, and the output says why', async (t) => {
  const rig = await startRig(t, requesting(finding()));
  rig.write(ORDERS);
  const view = await rig.json([]);
  assert.deepEqual([view.code, view.state, listReaders(view)], [0, 'complete', ['code-review', 'security']]);
  assert.ok(view.notes.includes('Security joined: requested by the code reviewer: The id reaches a query.'));
  assert.match(view.notes.join(), /asked for “performance”, which is not a specialist/);
  assert.match(rig.prompts(), /You are security-general.*<<<REASON \w+\nThe id reaches a query\./s);
});

test('e2e / review command / a requested specialist that fails makes the review incomplete', async (t) => {
  const rig = await startRig(
    t,
    requesting(() => ({ value: 'No idea.' })),
  );
  rig.write(ORDERS);
  const { code, state, generals } = await rig.json([]);
  assert.deepEqual([code, state, generals.find(({ problem }) => problem)?.name], [6, 'partial', 'security-general']);
});

test('e2e / review command / a specialist reads the other fields on request, and keeps its findings', async (t) => {
  const own = { ...DEFECT, title: 'Anybody is an administrator', where: 'src/auth.ts', line: 1 };
  const rig = await startRig(
    t,
    requesting((asked) => answerWith(asked.text.includes('db.query') ? [] : [own])),
  );
  rig.write({
    ...ORDERS,
    'src/auth.ts': 'export const isAdmin = true;\n',
    'a.html': '<p>Some text</p>\n'.repeat(600),
  });
  const { state, findings, notes } = await rig.json([]);
  assert.deepEqual([state, findings.map(({ title }) => title).sort()], ['complete', [own.title, INJECTION.title]]);
  assert.match(notes.join(), /Security joined: requested/);
});

test('e2e / review command / what the fixed rules find is reported, although the model overlooks it', async (t) => {
  const rig = await startRig(t, finding());
  rig.write({
    'src/a.test.ts': "it.only('works', () => {});\n",
    'src/a.ts': 'connect({ rejectUnauthorized: false });\n',
  });
  const view = await rig.json([]);
  assert.deepEqual(
    view.findings.map(({ path, engine }) => `${path} ${engine}`),
    ['src/a.test.ts offline-rules', 'src/a.ts offline-rules'],
  );
  assert.deepEqual(listReaders(view), ['code-review', 'security']);
});

test('e2e / review command / ctrl-C prints what the finished reviewers found', async (t) => {
  const rig = await startRig(
    t,
    requesting(() => new Promise(() => {})),
  );
  rig.write(ORDERS);
  const interrupt = async (format: string) => {
    rig.asked.length = 0;
    const { child, ended } = rig.start(['-o', format]);
    await waitFor('the specialist', () => rig.asked.some((asked) => isAskedAs(asked, 'security')), 60_000);
    child.kill('SIGINT');
    const { code, out } = await ended;
    assert.deepEqual([code, rig.asked.some(isCheck), rig.leftovers()], [130, false, []]);
    return out;
  };
  assert.match(
    await interrupt('table'),
    /^Interrupted, with 1 defect: 1 high\.\n.*> 1 \| export const find.*Not reviewed by Security\n {2}why: the review was interrupted.*not verified/s,
  );
  const [{ invocations, results }] = JSON.parse(await interrupt('sarif')).runs;
  assert.deepEqual([invocations[0].executionSuccessful, results.length], [false, 1]);
});

test('e2e / review command / ctrl-C during the check of findings prints them unchecked', async (t) => {
  const rig = await startRig(t, (asked) => (isCheck(asked) ? new Promise(() => {}) : finding(DEFECT)(asked)));
  rig.write({ 'src/login.ts': LOGIN });
  const { child, ended } = rig.start(['-o', 'json', '--fail-on', 'high']);
  await waitFor('the check', () => rig.asked.some(isCheck), 60_000);
  child.kill('SIGINT');
  const { code, out, err } = await ended;
  const { state, interrupted, findings, notes } = JSON.parse(out) as LocalReviewView;
  assert.doesNotMatch(notes.join(), /has no model/);
  assert.match(err, /Interrupted\. Cost so far: .* calls? to /);
  assert.deepEqual([code, state, interrupted, findings[0]?.title], [130, 'partial', true, DEFECT.title]);
});

test('e2e / review command / a change of only skipped and excluded files is not called free of defects', async (t) => {
  const rig = await startRig(t, finding());
  rig.commit({ '.mindmesh.yaml': 'reviews: { paths: ["!src/**"] }\n' });
  rig.commit({ ...ORDERS, 'vendor/a.js': 'run();\n' });
  const { out } = await rig.review(['--base', 'HEAD~1']);
  assert.match(out, /Nothing was read.*Not read: 1 file excluded by reviews.paths/s);
});

test('e2e / review command / files that the base marks as generated are skipped and listed', async (t) => {
  const rig = await startRig(t, finding());
  const generate = (name: string) => `// Code generated by ent, DO NOT EDIT.\n${`var ${name} = 1\n`.repeat(20)}`;
  rig.commit({ '.gitattributes': 'api/* linguist-generated\n', 'ent/user.go': generate('old') });
  rig.commit({ 'api/spec.json': '"unread"\n', 'ent/user.go': generate('unread'), 'ent/new.go': generate('forged') });
  const { notes } = await rig.json(['--base', 'HEAD~1']);
  assert.ok(notes.includes('Skipped generated, vendored or binary files: api/spec.json, ent/user.go.'), notes.join());
  assert.match(rig.prompts(), /var forged/);
  assert.doesNotMatch(rig.prompts(), /var unread|"unread"/);
});
