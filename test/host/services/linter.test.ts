// The linter of the examples reviews pull requests on a real Gitea, on a node without a model.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import type { SubjectView } from '../../../protocols/api/results.ts';
import { connect } from '../../journeys/services.ts';
import type { Running } from '../../journeys/terminal.ts';
import { API, REPOSITORY, Shop } from '../journeys/shop.ts';
import { pythonWithAgents } from './python.ts';

const EXAMPLES = join(import.meta.dirname, '../../../examples/services');
const PATH = 'src/total.py';
const PULL = 1;
const BROKEN =
  'import os\n\n\ndef total(items):\n    return sum(prices)\n\n\ndef count(items):\n    return len(prices)\n';
const HALF_FIXED = BROKEN.replace('import os', '"""Totals."""').replace('sum(prices)', 'sum(items)');
const FIXED = HALF_FIXED.replace('prices', 'items');

const python = await pythonWithAgents();
const shop = await Shop.open('admin');
const { terminal, alice } = shop;
const port = await pickPort();
let linter: Running;

function startLinter(): void {
  linter = terminal.start(`PORT=${port} PATH='${dirname(python)}':$PATH python '${EXAMPLES}/linter.py'`);
}

async function push(text: string, fields: object = { branch: 'total' }): Promise<void> {
  const files = [{ operation: 'upload', path: PATH, content: btoa(text) }];
  await alice.request(`POST ${API}/contents`, { files, message: 'Change the total', ...fields });
}

async function readHead(): Promise<string> {
  return (await alice.request<{ commit: { id: string } }>(`GET ${API}/branches/total`)).commit.id;
}

interface Status {
  readonly context: string;
  readonly status: string;
  readonly description: string;
}

async function readStatus(): Promise<Status | undefined> {
  const route = `GET ${API}/commits/${await readHead()}/status`;
  const { statuses } = await alice.request<{ statuses: Status[] | null }>(route);
  return statuses?.find(({ context }) => context === 'mindmesh');
}

async function awaitCheck(wanted: string): Promise<void> {
  await terminal.until(`the check to be ${wanted}`, async () => (await readStatus())?.status === wanted);
}

const merge = () => alice.request(`POST ${API}/pulls/${PULL}/merge`, { Do: 'merge' });

async function assertMergeIsRefused(): Promise<void> {
  const refusal = await terminal.until('Gitea to look for conflicts', () =>
    merge().then(
      () => 'it was merged',
      ({ message }: Error) => (/try again later/i.test(message) ? undefined : message),
    ),
  );
  assert.match(refusal, /status checks/);
}

test('services / linter / it is connected as the guide says', async () => {
  await shop.initWithService('linter', port);
  startLinter();
  await terminal.run();
  terminal.write('generals/linter.md', readFileSync(join(EXAMPLES, 'linter.md'), 'utf8'));
  await terminal.type('mindmesh apply generals');
  const rule = { rule_name: 'main', enable_status_check: true, status_check_contexts: ['mindmesh'] };
  await alice.request(`POST ${API}/branch_protections`, { ...rule, block_admin_merge_override: true });
});

test('services / linter / its findings are on their lines, and fail the required check', async () => {
  await push(BROKEN, { new_branch: 'total' });
  await alice.request(`POST ${API}/pulls`, { head: 'total', base: 'main', title: 'Add a total' });
  await awaitCheck('failure');
  await assertMergeIsRefused();
  const remarks = await terminal.until('the remarks', async () => {
    const all = await shop.listLineComments(PULL);
    return all.length > 0 ? all : undefined;
  });
  assert.deepEqual(
    remarks.map(({ path, position, body }) => `${path}:${position} ${/but unused|Undefined name/.exec(body)}`).sort(),
    [`${PATH}:1 but unused`, `${PATH}:5 Undefined name`, `${PATH}:9 Undefined name`],
  );
});

test('services / linter / a push settles only the findings that it fixes, also among those with one title', async () => {
  await push(HALF_FIXED);
  await awaitCheck('failure');
  const { findings } = await terminal.json<SubjectView>(`mindmesh explain '${REPOSITORY}#${PULL}'`);
  assert.deepEqual(findings.map(({ line, state }) => `${line} ${state}`).sort(), ['1 fixed', '5 fixed', '9 open']);
});

test('services / linter / the check is pending while it is down, and passes the fix when it is back', async () => {
  await linter.kill('SIGKILL');
  await push(FIXED);
  await shop.awaitComment(PULL, (await readHead()).slice(0, 7));
  await terminal.until('the other reviewers', async () => {
    const [event] = await connect(terminal).events({ kind: 'pr_updated' });
    const { tasks } = await connect(terminal).explain(event?.eventId ?? '');
    return tasks.every(({ slot, state }) => (state === 'done') !== (slot === 'linter'));
  });
  await terminal.until('the check to name the cause', async () =>
    /service is not available/.test((await readStatus())?.description ?? ''),
  );
  assert.equal((await readStatus())?.status, 'pending');
  const [{ subject = '' } = {}] = await connect(terminal).events({ kind: 'pr_updated' });
  await terminal.until('the reason', async () =>
    /service is not available/.test(await terminal.type(`mindmesh explain ${subject}`)),
  );
  await assertMergeIsRefused();
  startLinter();
  await awaitCheck('success');
  await terminal.until('the merge', () => merge().then(() => true));
});
