import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { readPrompts, readToolResults, startDetective } from '../../support/alerting/detective.ts';
import { startRolloutTracer } from '../../support/alerting/rollout-tracer.ts';
import { completeChat } from '../../support/model-servers/chat.ts';
import { type Json, type ModelServer, startModelServer } from '../../support/model-servers/model-server.ts';
import { serveFlags } from '../../support/node-tools/mcp-server.ts';
import { startSlackLab } from '../../support/slack-lab.ts';

/** The alert for which the model of the second cluster calls a tool that needs an approval. */
export const FLAG_ALERT = 'FlagHurts';
/** The alert that it traces to a pull request. */
export const ROLLOUT_ALERT = 'InvoicesFail';
const SET_FLAG = 'mcp__flags__set_flag';
const FLAGS_TOKEN = 'a-token-of-the-flag-server';
export const ALERT_SECRET = 'the-secret-of-alertmanager';

export type StandIns = Awaited<ReturnType<typeof startStandIns>>;

/** Starts Slack, a model for each cluster and an MCP server, at the only address that both clusters reach. */
export async function startStandIns() {
  const stops = new AsyncDisposableStack();
  const publish = async (url: string): Promise<string> => {
    const { port, pathname } = new URL(url);
    const relay = createServer((socket) =>
      pipeline(socket, connect(Number(port), '127.0.0.1'), socket, () => socket.destroy()),
    );
    await once(relay.listen(0, NODE_ADDRESS), 'listening');
    stops.defer(() => void relay.close());
    return `http://${NODE_ADDRESS}:${(relay.address() as AddressInfo).port}${pathname}`;
  };
  const close = (model: ModelServer) => model.close();
  const home = stops.adopt(await startDetective(), close);
  const detective = stops.adopt(await startDetective(), close);
  const tracer = stops.adopt(await startRolloutTracer(), close);
  const choose = (body: Json) => (readPrompts(body).includes(ROLLOUT_ALERT) ? tracer : detective);
  const eu = stops.adopt(await startFlagSetter(choose), close);
  const slack = stops.adopt(await startSlackLab({ postIntervalMs: 0, host: NODE_ADDRESS }), (lab) => lab.stop());
  const disabledFlags: string[] = [];
  const flags = await serveFlags({ token: FLAGS_TOKEN, onSet: async (name) => void disabledFlags.push(name) });
  stops.defer(flags.stop);
  const homeModel = { baseUrl: await publish(home.url) };
  const flagServer = { name: 'flags', url: await publish(flags.url), token: { file: 'keys/flags-token' } };
  return {
    models: { home, eu },
    slack,
    disabledFlags,
    keys: {
      home: { 'openai-api-key': 'the-key-of-home', 'slack-token': slack.token, alertmanager: ALERT_SECRET },
      eu: { 'openai-api-key': 'the-key-of-eu', 'flags-token': FLAGS_TOKEN },
    },
    settings: {
      ops: {
        model: homeModel,
        jobs: { host: 'off' },
        ingest: { alertmanager: { secrets: [{ file: 'keys/alertmanager' }] } },
        slack: { baseUrl: slack.baseUrl, token: { file: 'keys/slack-token' } },
        notices: { channels: [{ slack: '#ops' }] },
      },
      agents: { model: homeModel },
      eu: {
        model: { baseUrl: await publish(eu.url) },
        tools: { mcp: [{ ...flagServer, approval: ['set_flag'] }] },
      },
    },
    stop: () => stops.disposeAsync(),
  };
}

/** Starts a model that answers `FLAG_ALERT` by disabling a flag, and leaves all else to other models. */
function startFlagSetter(choose: (body: Json) => ModelServer): Promise<ModelServer> {
  const isDue = (body: Json) =>
    readPrompts(body).includes(FLAG_ALERT) &&
    JSON.stringify(body.tools ?? []).includes(SET_FLAG) &&
    readToolResults(body).length === 0;
  return startModelServer(
    async ({ body }, mind) => {
      if (isDue(body)) return completeChat({ body, mind });
      const request = { method: 'POST', body: JSON.stringify({ ...body, stream: false }) };
      return (await fetch(`${choose(body).url}/chat/completions`, request)).json() as Promise<Json>;
    },
    () => ({ calls: [{ name: SET_FLAG, arguments: '{"name":"new-checkout"}' }] }),
  );
}
