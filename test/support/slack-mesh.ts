import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import { type TestMeshOptions, testMesh } from '../e2e/mesh.ts';
import { Refusal, startModelServer } from './model-servers/model-server.ts';
import { openAi } from './model-servers/openai.ts';
import { type SlackLab, startSlackLab } from './slack-lab.ts';
import { waitFor } from './wait-for.ts';

export const ON_CALL = 'S0ONCALL01';
export const WAIT_MS = 90_000;

interface SlackMeshOptions extends Pick<TestMeshOptions, 'env' | 'launcher'> {
  readonly aggregators?: readonly string[];
  readonly slack?: Parameters<typeof startSlackLab>[0];
  /** Returns the URL at which the nodes reach Slack. */
  readonly reach?: (slack: SlackLab) => Promise<string>;
  /** Returns further entries of `notices.channels`. */
  readonly channels?: (slack: SlackLab) => readonly object[];
  /** Settings of the generals in the cluster `us`. */
  readonly us?: DevNode['overrides'];
}

export type SlackMesh = Awaited<ReturnType<typeof startSlackMesh>>;

/** Starts real nodes with generals in `eu` and `us`. In `#ops`, Ada and the group with Bob may ask. */
export async function startSlackMesh(t: { after(end: () => Promise<void>): void }, options: SlackMeshOptions = {}) {
  const { aggregators = ['one'], reach = async ({ baseUrl }) => baseUrl, us, env, launcher } = options;
  const stops = new AsyncDisposableStack();
  t.after(() => stops.disposeAsync());
  const slack = stops.adopt(await startSlackLab({ postIntervalMs: 0, ...options.slack }), (lab) => lab.stop());
  slack.groups.set(ON_CALL, [slack.people.bob]);
  const model = {
    isDown: false,
    /** What the model was asked, oldest first. */
    prompts: [] as string[],
    answer: (question: string): object => ({ summary: `About "${question}"` }),
  };
  const server = await startModelServer(openAi, ({ text }) => {
    if (model.isDown) throw new Refusal(503, { error: { message: 'overloaded' } });
    model.prompts.push(text);
    const [, question = ''] = /\\?"question\\?": \\?"(.*?)\\?"/.exec(text) ?? [];
    return { value: { findings: [], recommendations: [], confidence: 0.9, ...model.answer(question) } };
  });
  stops.defer(() => server.close());

  const chat = {
    slack: { baseUrl: await reach(slack), token: { env: 'BOT_TOKEN' }, appToken: { env: 'APP_TOKEN' } },
    notices: {
      channels: [
        { slack: '#ops', askers: [slack.people.ada, ON_CALL] },
        { slack: '#prs', results: ['question'] },
        ...(options.channels?.(slack) ?? []),
      ],
    },
  };
  const node = (name: string, role: DevNode['role'], cluster: string, overrides?: DevNode['overrides']): DevNode => {
    const generals = role === 'general' ? ['triage-general', 'security-general'] : [];
    return { name, role, cluster, region: 'test', generals, preferredPort: 0, overrides };
  };
  const { mesh, end } = await testMesh({
    nodes: [
      ...aggregators.map((name) => node(name, 'aggregator', 'eu', chat)),
      node('orchestrator', 'orchestrator', 'eu'),
      node('eu', 'general', 'eu'),
      node('us', 'general', 'us', us),
    ],
    env: {
      OPENAI_API_KEY: 'key',
      OPENAI_BASE_URL: server.url,
      BOT_TOKEN: slack.token,
      APP_TOKEN: slack.appToken,
      ...env,
    },
    overrides: { model: { name: 'gpt-5.6-luna' } },
    launcher,
  });
  stops.defer(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const awaitConnections = (count = Math.min(2, aggregators.length)) =>
    waitFor(`${count} connections`, () => slack.socket.connections === count, WAIT_MS);
  await awaitConnections();

  const listReplies = (thread: string) => slack.messages().filter(({ threadTs }) => threadTs === thread);
  return {
    mesh,
    slack,
    model,
    awaitConnections,
    listReplies,
    mention: (text: string, how?: Parameters<SlackLab['say']>[1]) => slack.say(`<@${slack.botUserId}> ${text}`, how),
    /** Returns the replies of a thread once it has that many. */
    awaitReplies: (thread: string, count = 1) =>
      waitFor(
        `${count} replies`,
        () => (listReplies(thread).length >= count ? listReplies(thread) : undefined),
        WAIT_MS,
      ),
  };
}
