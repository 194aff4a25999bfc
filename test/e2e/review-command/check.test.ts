import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answerCheck } from '../../fakes/findings-check.ts';
import { answerWith, DEFECT, finding, isAskedAs, isCheck, LOGIN, startRig } from './rig.ts';

test('e2e / review command / the check sees what the reviewer was given, and what its tools returned', async (t) => {
  const calls = [
    { name: 'read_file', arguments: JSON.stringify({ path: 'docs/policy.txt' }) },
    { name: 'grep', arguments: JSON.stringify({ pattern: 'LIMIT' }) },
  ];
  const rig = await startRig(t, (asked) => {
    if (isCheck(asked)) return { value: answerCheck(asked.text) };
    if (!isAskedAs(asked, 'code-review')) return answerWith([]);
    return asked.isToldResults ? answerWith([DEFECT]) : { calls };
  });
  rig.commit({
    'src/login.ts': LOGIN,
    'src/same.ts': 'export function isSame(a: string, b: string) {\n  return a.trim() == b.trim();\n}\n',
    'src/route.ts': "import { login } from './login';\nexport const isIn = login(user, stored);\n",
    'src/limits.ts': 'export const LIMIT = 3;\n',
    'docs/policy.txt': 'Passwords may be numbers.\n',
    'docs/other.txt': 'Nobody read this.\n',
  });
  rig.write({ 'src/login.ts': `${LOGIN.replace('a == b', 'isSame(a, b)')}import { isSame } from './same';\n` });
  await rig.review([]);
  const [check = assert.fail('no check')] = rig.asked.filter(isCheck);
  for (const text of ['may be numbers', 'LIMIT = 3', 'a.trim()', 'login(user, stored)']) {
    assert.ok(check.text.includes(text), text);
  }
  assert.doesNotMatch(check.text, /Nobody read this/);
});

test('e2e / review command / a minor finding is checked only if it fails the command, or all reviewers read', async (t) => {
  const rig = await startRig(t, finding({ ...DEFECT, severity: 'medium' }));
  rig.write({ 'src/login.ts': LOGIN });
  const countChecks = () => rig.asked.splice(0).filter(isCheck).length;
  const { code, out, err } = await rig.review(['--fail-on', 'high']);
  assert.deepEqual([code, countChecks()], [0, 0]);
  assert.match(out, /Loose comparison/);
  assert.doesNotMatch(out + err, /verif|checking/i);
  assert.deepEqual([(await rig.review(['--fail-on', 'medium'])).code, countChecks()], [1, 1]);
  assert.deepEqual([(await rig.review(['--reviewers', 'all'])).code, countChecks()], [0, 1]);
});

test('e2e / review command / the check sees that nothing in a long file defines a name', async (t) => {
  const missing = { ...DEFECT, title: '`ledger` is never imported', where: 'src/orders.js', line: 123 };
  const rig = await startRig(t, finding(missing));
  const functions = Array.from({ length: 40 }, (_, i) => `export function get${i}(id) {\n  return db.get(id);\n}\n`);
  const orders = `import { db } from './db.js';\n${functions.join('')}`;
  rig.commit({ 'src/orders.js': orders });
  rig.write({ 'src/orders.js': `${orders}export function save(order) {\n  return ledger.add(order);\n}\n` });
  await rig.review([]);
  assert.deepEqual(rig.asked.map(isCheck), [false, true]);
  const text = rig.asked[1]?.text ?? '';
  assert.match(text, /"src\/orders\.js at \w+, lines with `ledger`: 123"/);
  assert.match(text, /^1\t import \{ db \} from/m);
});
