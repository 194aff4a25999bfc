import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runCli } from '../../../../../../../daemon/commands/cli/cli.ts';
import { errorPattern } from '../../../../../error-pattern.ts';
import { globexWith } from '../../../../../roles/policy/orgs/policies.ts';
import { fakeTerminal } from '../../fake-terminal.ts';
import { temporaryFolder } from '../../operator-server.ts';

const POLICY = globexWith(
  'share: [{ name: reviews, repositories: acme/*, fields: text }]',
  'accept: [{ generals: triage }]',
);
const TESTS = `
tests:
  - share: { org: globex, kind: pr_created, repository: acme/app, general: security }
    expect: allow
  - accept: { org: globex, kind: pr_created, general: developer }
    expect: deny
`;

/** Runs a command in a folder with this policy. */
async function call(t: TestContext, policy: string | undefined, ...argv: readonly string[]) {
  const cwd = await temporaryFolder(t);
  if (policy !== undefined) await writeFile(join(cwd, 'orgs.yaml'), policy);
  const terminal = fakeTerminal({ cwd });
  const exit = await runCli(['policy', ...argv], terminal);
  return { exit, out: terminal.out(), err: terminal.err() };
}

test('cli / policy test / a valid file', async (t) => {
  const { exit, out } = await call(t, POLICY + TESTS, 'test');
  assert.equal(exit, 0);
  assert.match(out, /orgs\.yaml .*\bvalid\b.*globex.* 2 tests/);
});

test('cli / policy test / it ends with 1 and names every failing example', async (t) => {
  const swapped = TESTS.replace('allow', 'DENY').replace('expect: deny', 'expect: allow');
  const { exit, out, err } = await call(t, POLICY + swapped, 'test', 'orgs.yaml');
  assert.deepEqual([exit, out], [1, '']);
  assert.match(err, /\n {2}orgs\.yaml:\d+: tests\[0\]: expects deny, but the rule reviews allows it\n/);
  assert.match(err, /\n {2}orgs\.yaml:\d+: tests\[1\]: .*allow.*pr_created.*globex/);
});

test('cli / policy test / a missing file', async (t) => {
  const { exit, err } = await call(t, undefined, 'test');
  assert.equal(exit, 1);
  assert.match(err, /orgs\.yaml.*does not exist/);
});

const SHARE = ['explain', 'share', '--org', 'globex', '--general', 'security'];

test('cli / policy explain / share shows exactly what would leave', async (t) => {
  const { exit, out } = await call(t, POLICY, ...SHARE, '--repository', 'acme/app');
  assert.equal(exit, 0);
  assert.match(out, /^allowed .*orgs\.globex\.share\b.*\breviews\n\nglobex/);
  const fields = [...out.matchAll(/^ {2}(\S+) {2,}/gm)].map(([, field]) => field);
  assert.deepEqual(fields, ['kind', 'type', 'subject', 'time', 'data.pullRequest.title', 'data.pullRequest.body']);
});

test('cli / policy explain / a denial has its reason and the line that would allow it', async (t) => {
  const { exit, out } = await call(t, POLICY, ...SHARE, '--repository', 'initech/app');
  assert.equal(exit, 0);
  assert.match(out, /^denied: .*pr_created.*initech\/app.*security-general.*globex\nfix: .*- \{ kinds/);
});

test('cli / policy explain / accept says whether a person must approve', async (t) => {
  const argv = ['explain', 'accept', '--org', 'globex', '--general', 'triage'];
  const { out } = await call(t, POLICY, ...argv, '-o', 'json');
  assert.deepEqual(JSON.parse(out), {
    direction: 'accept',
    org: 'globex',
    allowed: true,
    rule: 'accept-1',
    needsApproval: true,
  });
  const denied = await call(t, undefined, ...argv);
  assert.match(denied.out, /^denied: .*policy.*globex\n/);
});

test('cli / policy explain / without the other organisation it says what is missing', async (t) => {
  const { exit, err } = await call(t, POLICY, 'explain', 'share');
  assert.equal(exit, 2);
  assert.match(err, /requires --org/);
});

test('cli / config validate / a policy whose tests fail is refused, as at the start of a node', async (t) => {
  const cwd = await temporaryFolder(t);
  await writeFile(join(cwd, 'orgs.yaml'), POLICY + TESTS.replace('allow', 'deny'));
  const terminal = fakeTerminal({ cwd });
  assert.equal(await runCli(['config', 'validate'], terminal), 1);
  assert.match(
    terminal.err(),
    errorPattern('policy-invalid', { problem: /orgs\.yaml:\d+: tests\[0\]: .*deny.*reviews/ }),
  );
});
