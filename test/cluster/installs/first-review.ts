// The way from an empty cluster to a review at a real Gitea, by the commands of one section of docs/kubernetes.md.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LLMock } from '@copilotkit/aimock';
import type { StatusView } from '../../../protocols/api/operator.ts';
import { AGENT_IMAGE, agentImage } from '../../../scripts/build/images/agent-image.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { scriptCheck } from '../../fakes/findings-check.ts';
import { blocksOf, fillIn, readSection } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import type { Forge } from '../clusters/forge.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { kubectl } from '../kubectl.ts';
import { giveImage } from '../own-images.ts';
import { nodePods, PRELUDE, REPOSITORY, shell, tagImage } from './operator.ts';

export const WAIT_MS = 180_000;
const MODEL_KEY = 'the-key-of-the-model';
const SHARE = 'export const share = (cents) => Math.floor(cents / 2);\n';
const FINDING = {
  severity: 'high',
  title: 'A share can be half a cent',
  detail: '`share(9)` returns `4.5`.',
  where: 'src/share.js',
  line: 1,
  replacement: SHARE.trim(),
};

export type FirstReview = Awaited<ReturnType<typeof prepareFirstReview>>;

/**
 * Gives the user in `cwd` the images, a repository, a token and the key of a model.
 * @param blocks how many blocks of the section are its install
 */
export async function prepareFirstReview(forge: Forge, cwd: string, heading: string, blocks: number) {
  await giveDaemonImage();
  tagImage(DAEMON_IMAGE, `${REPOSITORY}:0.7.0`);
  giveImage(await agentImage());
  tagImage(AGENT_IMAGE, `${REPOSITORY}-agent:0.7.0`);
  await forge.create('shop', { [FINDING.where]: SHARE });
  const startModel = async (key: string, port: number) => {
    const server = new LLMock({ host: NODE_ADDRESS, port, auth: { apiKeys: [key] } });
    scriptCheck(server);
    server.on({ predicate: () => true }, ({ messages }) => {
      const findings = JSON.stringify(messages).includes('=> cents / 2') ? [FINDING] : [];
      return { content: JSON.stringify({ summary: 'Read.', findings, recommendations: [], confidence: 0.9 }) };
    });
    await server.start();
    return server;
  };
  let model = await startModel(MODEL_KEY, 0);
  writeFileSync(join(cwd, 'forge-token'), `${forge.keys['gitea-token']}\n`);
  writeFileSync(join(cwd, 'model-key'), `${MODEL_KEY}\n`);

  const page = blocksOf(readSection('docs/kubernetes.md', heading), 'sh').slice(0, blocks).join('');
  assert.ok(page.replaceAll('\\\n', '').trim().split('\n').length <= 4, page);
  const commands = fillIn(page, {
    'https://git.example.org': forge.url,
    '--provider anthropic': `--provider anthropic --model-url ${model.url}/v1`,
  });
  const type = (text: string) => shell(`${PRELUDE}\n${text}`, cwd);
  return {
    commands,
    type,
    stop: () => model.stop(),

    /** From now on, the model accepts only this key. */
    async replaceKey(key: string): Promise<void> {
      const { port } = model;
      await model.stop();
      model = await startModel(key, port);
      writeFileSync(join(cwd, 'model-key'), `${key}\n`);
    },
    wasAsked: (text: string) => model.getRequests().some(({ body }) => JSON.stringify(body).includes(text)),
    addRepository: (name: string) => forge.create(name, { [FINDING.where]: SHARE }),

    async assertReviewed(repository = 'shop', author = 'alice'): Promise<void> {
      const read = <T>(path: string) => forge.owner.request<T>(`GET /repos/acme/${repository}/${path}`);
      const files = { [FINDING.where]: SHARE.replace('Math.floor(cents / 2)', 'cents / 2') };
      const number = await forge.propose(repository, { author, title: 'Simplify shares', files });
      const findRemark = async () => {
        const [review] = await read<{ id: number }[]>(`pulls/${number}/reviews`);
        return (
          review && (await read<{ path: string; body: string }[]>(`pulls/${number}/reviews/${review.id}/comments`))[0]
        );
      };
      const { path, body } = await waitFor('a remark', findRemark, WAIT_MS);
      assert.deepEqual(
        [path, body.includes(FINDING.title), body.includes(FINDING.replacement)],
        [FINDING.where, true, true],
      );
      const isFailed = async () => (await read<{ state: string }>(`commits/${author}/status`)).state === 'failure';
      await waitFor('the check to fail', isFailed, WAIT_MS);
    },

    /** A node's health is up to one interval old, so it may still describe its start. */
    async assertNoWarning(): Promise<void> {
      const hasNone = async () => {
        for (const pod of ['-n mindmesh mindos-orchestrator-0', '-n mindmesh-agents generals-0']) {
          const { concerns }: StatusView = JSON.parse(
            await kubectl(`exec ${pod} -- mindmesh status -o json`.split(' ')),
          );
          assert.deepEqual(concerns, [], JSON.stringify(concerns));
        }
        return true;
      };
      await waitFor('a status without a warning', hasNone, 60_000);
    },

    /** @param folder that `init` writes */
    async assertRepeatable(folder: string): Promise<void> {
      const objects =
        'kubectl get statefulsets,configmaps,secrets -n $n --selector=owner!=helm --field-selector=metadata.name!=kube-root-ca.crt';
      const snapshot = async () => [
        await nodePods(),
        await type(`find ${folder} -type f ! -name installed.log | sort | xargs sha256sum`),
        await type(
          `for n in mindmesh mindmesh-agents; do ${objects} -ojsonpath='{..generation}{.items[*].data}'; done`,
        ),
      ];
      const before = await snapshot();
      assert.match(await type(commands), /No changes to/);
      assert.deepEqual(await snapshot(), before);
    },
  };
}
