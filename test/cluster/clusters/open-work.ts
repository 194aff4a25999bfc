// Work that must survive a restore: an applied general, whose comment waits for an approval, and open findings.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { LLMock } from '@copilotkit/aimock';
import type { ApprovalLine } from '../../../protocols/api/people.ts';
import type { SubjectView } from '../../../protocols/api/results.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { scriptCheck } from '../../fakes/findings-check.ts';
import { waitFor } from '../../support/wait-for.ts';
import type { Forge } from './forge.ts';
import type { Site } from './site.ts';

/** The task of a lost node is reassigned after its lease of 90 s. */
const WAIT_MS = 180_000;
const API = '/repos/acme/app';
const INSTRUCTION = 'Explain the change to a newcomer.';
const EXPLANATION = 'The login compares two strings.';
const GENERAL = `---\nwhen: { command: explain }\napproval: comment\n---\n${INSTRUCTION}\n`;
const FILE = 'src/login.ts';
const LOGIN = 'export function login(a: string, b: string) {\n  return a == b;\n}\n';
const FINDING = { severity: 'high', title: 'Loose comparison', detail: 'It converts types.', where: FILE, line: 2 };

interface Post {
  readonly id: number;
  readonly body: string;
  readonly user: { readonly login: string };
}

/** Creates the polled repository `acme/app`, and starts a model for it. */
export async function prepareWork(home: Pick<Site, 'type' | 'inPod' | 'mindmesh'>, forge: Forge) {
  await forge.create('app', { [FILE]: LOGIN.replace('==', '===') });
  const model = await startModel();
  const repository = forge.nameOf('app');
  const shared = {
    gitea: forge.settings.ops.gitea,
    model: { provider: 'openai', baseUrl: `${model.url}/v1`, name: 'test' },
    effects: { comments: 'on', reviews: 'on' },
    definitions: { from: ['orchestrators'] },
  };
  const explain = (number: number) => home.mindmesh<SubjectView>(`explain '${repository}#${number}'`);
  const listApprovals = () => home.mindmesh<ApprovalLine[]>('approvals ls');
  const listPosts = async (path: string) =>
    (await forge.owner.request<Post[]>(`GET ${API}/${path}`)).filter(({ user }) => user.login === 'mesh-bot');

  /** Waits until the mesh has reviewed a pull request, and has recorded its summary. */
  async function awaitReview(number: number): Promise<void> {
    const isPublished = async () => {
      const { findings, review, timeline } = await explain(number);
      const written = timeline.flatMap(({ effects }) => effects.filter(({ doneAt }) => doneAt !== undefined));
      assert.deepEqual([review?.state, findings.map(({ state }) => state)], ['reviewed', ['open']]);
      return written.some(({ kind }) => kind === 'comment');
    };
    await waitFor(`the review of #${number}`, isPublished, WAIT_MS);
  }

  return {
    keys: { 'gitea-token': forge.keys['gitea-token'], 'openai-api-key': 'the-key-of-the-model' },
    settings: {
      ops: { ...shared, jobs: { host: 'off' }, ingest: { poll: { repositories: [repository], interval: '2s' } } },
      agents: shared,
    },
    awaitReview,
    /** Opens the next pull request, and waits for its review. */
    async propose(author: string): Promise<void> {
      const files = { [FILE]: `${LOGIN}// By ${author}.\n` };
      await awaitReview(await forge.propose('app', { author, title: 'Loosen the login', files }));
    },
    /** Applies the general, and starts it on the first pull request. */
    async requestApproval(): Promise<void> {
      const dir = `/tmp/${randomUUID()}`;
      await home.type(home.inPod('sh -e'), `mkdir ${dir}\necho '${GENERAL}' > ${dir}/explain.md`);
      await home.mindmesh(`apply ${dir}`);
      await forge.owner.request(`POST ${API}/issues/1/comments`, { body: '/mindmesh explain' });
      await waitFor('a request for approval', async () => (await listApprovals())[0], WAIT_MS);
    },
    /** Approves the comment, and waits until it is posted. */
    async approve(): Promise<void> {
      const [{ subject, textHash } = assert.fail('no approval waits')] = await listApprovals();
      await home.mindmesh(`approvals approve '${subject}' ${textHash}`);
      const isPosted = async () =>
        (await listPosts('issues/1/comments')).some(({ body }) => body.includes(EXPLANATION));
      await waitFor('the approved comment', isPosted, WAIT_MS);
    },
    /** Returns what the mesh knows of the first pull request, and the applied set. */
    async read() {
      return {
        findings: (await explain(1)).findings.map(({ id, state, title }) => ({ id, state, title })),
        approvals: (await listApprovals()).map(({ subject, textHash, state }) => ({ subject, textHash, state })),
        set: (await home.mindmesh<{ set: object }>(`generals export /tmp/${randomUUID()}`)).set,
      };
    },
    /** Returns the comments and reviews of the mesh on the first two pull requests, each as its path and id. */
    async listPosted(): Promise<string[]> {
      const paths = [1, 2].flatMap((number) => [`issues/${number}/comments`, `pulls/${number}/reviews`]);
      const lists = paths.map(async (path) => (await listPosts(path)).map(({ id }) => `${path}/${id}`));
      return (await Promise.all(lists)).flat();
    },
    stop: () => model.stop(),
  };
}

async function startModel(): Promise<LLMock> {
  const model = new LLMock({ host: NODE_ADDRESS, port: 0 });
  scriptCheck(model);
  model.on({ predicate: () => true }, ({ messages }) => {
    const prompt = JSON.stringify(messages);
    const summary = prompt.includes(INSTRUCTION) ? EXPLANATION : 'Read.';
    const findings = summary !== EXPLANATION && prompt.includes('return a == b;') ? [FINDING] : [];
    return { content: JSON.stringify({ summary, findings, recommendations: [], confidence: 0.9 }) };
  });
  await model.start();
  return model;
}
