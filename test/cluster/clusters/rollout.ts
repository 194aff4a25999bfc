// Three pull requests reach the second cluster in one rollout, and the second of them breaks the service.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { cachedImage } from '../../../scripts/build/images/cached-image.ts';
import { gatherProgram } from '../../../scripts/build/images/gather-program.ts';
import { readToolResults } from '../../support/alerting/detective.ts';
import { waitFor } from '../../support/wait-for.ts';
import { ingestUrl } from '../installs/operator.ts';
import type { Change, Files, Forge } from './forge.ts';
import { awaitTriage, sendAlert, WAIT_MS } from './incident.ts';
import type { Pair } from './pair.ts';
import type { Site } from './site.ts';
import { ROLLOUT_ALERT } from './stand-ins.ts';

const EXCLUDED = 'contracts/discounts.sh';
const UNLISTED = 'payroll';
/** The excluded file and the unlisted repository have it, and no mask hides it. */
const CONFIDENTIAL = 'only-for-the-board';
const GUILTY_LINE = '  echo $((total / items))';

const FIRST_FILES: Files = {
  '.mindmesh.yaml': 'reviews:\n  paths: ["!contracts/**"]\n',
  'README.md': '# Billing\n',
  [EXCLUDED]: `# ${CONFIDENTIAL}\ndiscount=10\n`,
  'src/main.sh': `source ${EXCLUDED} && echo "loaded ${EXCLUDED}"
source src/invoice.sh
for items in 3 0 2; do (total=1200; print_average); done
exec sleep infinity
`,
  'src/invoice.sh': 'print_average() {\n  echo $((items > 0 ? total / items : 0))\n}\n',
};

const CHANGES: readonly Change[] = [
  {
    author: 'alice',
    title: 'Raise the discount',
    files: {
      [EXCLUDED]: `# Still ${CONFIDENTIAL}\ndiscount=15\n`,
      'src/main.sh': `# Prints the invoices.\n${FIRST_FILES['src/main.sh']}`,
    },
  },
  {
    author: 'bob',
    title: 'Simplify the average',
    files: { 'src/invoice.sh': `print_average() {\n${GUILTY_LINE}\n}\n` },
  },
  { author: 'carol', title: 'Say what billing does', files: { 'README.md': '# Billing\n\nPrints invoices.\n' } },
];

export async function assertTracedToPullRequest(pair: Pair, forge: Forge): Promise<void> {
  const { home, standIns } = pair;
  await plantRollout(pair, forge);
  const summary = `Invoices fail. See also ${forge.nameOf(UNLISTED)}`;
  const event = await sendAlert(ROLLOUT_ALERT, 'billing/invoices', summary);
  const result = await awaitTriage(home, event);
  assert.deepEqual([result.cluster, result.engine, result.incomplete], ['eu', 'model', undefined]);

  const results = readToolResults(standIns.models.eu.requests.at(-1)?.body ?? {});
  const transcript = results.map(({ name, text }) => `${name}: ${text}`).join('\n');
  const findTools = (part: string) => results.filter(({ text }) => text.includes(part)).map(({ name }) => name);
  assert.ok(findTools('division by 0').includes('kube_logs'), transcript);
  for (const { title } of CHANGES) assert.ok(findTools(title).includes('code_changes'), transcript);
  assert.ok(findTools(GUILTY_LINE).includes('code_diff'), transcript);

  const refusals = results.filter(({ text }) => text.startsWith('Refused:')).map(({ text }) => text);
  for (const name of [EXCLUDED, UNLISTED])
    assert.ok(
      refusals.some((text) => text.includes(name)),
      transcript,
    );
  assert.ok(!JSON.stringify(Object.values(standIns.models).map(({ requests }) => requests)).includes(CONFIDENTIAL));

  const readThread = () => {
    const messages = standIns.slack.messages();
    const root = messages.find(({ title }) => title.includes(ROLLOUT_ALERT));
    const reply = messages.find(({ threadTs, title }) => threadTs === root?.ts && title.startsWith('triage-general'));
    return root?.text.includes('Diagnosis:') && reply ? [root.text, reply.text] : undefined;
  };
  for (const text of await waitFor('the diagnosis in the thread', readThread, WAIT_MS)) {
    assert.match(text, /Suspect: .*#2\b.*\bbob\b/);
    assert.doesNotMatch(text, /#[13]\b|alice|carol/);
  }
}

async function plantRollout({ home, eu }: Pair, forge: Forge): Promise<void> {
  const { listed } = forge;
  await forge.create(UNLISTED, { 'src/invoice.sh': `# ${CONFIDENTIAL}\n` });
  let commit = await forge.create(listed, FIRST_FILES);
  const oldImage = await loadImage(eu, commit, FIRST_FILES);
  await eu.type(`kubectl create namespace billing
    kubectl create deployment invoices -n billing --image=${oldImage}
    kubectl rollout status deployment/invoices -n billing --timeout=2m`);

  const numbers: number[] = [];
  for (const change of CHANGES) numbers.push(await forge.propose(listed, change));
  // Only now, so that nothing is reviewed. The mesh must know the merges, or it could not blame the latest.
  await forge.sendEventsTo(`${await ingestUrl('mindmesh')}/webhook/gitea`);
  for (const number of numbers) commit = await forge.merge(listed, number);
  const listMerges = async () =>
    (await home.mindmesh<EventLine[]>('events')).filter(({ kind }) => kind === 'pr_merged');
  await waitFor('the merges to reach the mesh', async () => (await listMerges()).length === numbers.length, WAIT_MS);

  const image = await loadImage(eu, commit, Object.assign({}, FIRST_FILES, ...CHANGES.map(({ files }) => files)));
  await eu.type(`kubectl set image deployment/invoices -n billing '*=${image}'
    kubectl rollout status deployment/invoices -n billing --timeout=2m`);
  const hasFailed = async () => (await eu.type('kubectl logs -n billing -l app=invoices')).includes('division by 0');
  await waitFor('the error in the log', hasFailed, WAIT_MS);
}

/** Loads an image that runs these files, and returns its name. Only its tag says which commit it is. */
async function loadImage(site: Site, commit: string, files: Files): Promise<string> {
  const image = { name: 'mindmesh.test/billing:1', entrypoint: ['/bin/bash', 'src/main.sh'], workdir: '/app' };
  const archive = await cachedImage(image, [JSON.stringify(files)], (root) => {
    for (const program of ['/bin/bash', '/bin/sleep']) gatherProgram(root, program);
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, 'app', path)), { recursive: true });
      writeFileSync(join(root, 'app', path), text);
    }
  });
  const name = `registry.example.org/invoices:${commit}`;
  await site.loadImage(archive, [name], image.name);
  return name;
}
