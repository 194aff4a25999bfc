import { setTimeout as delay } from 'node:timers/promises';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { enrol } from '../../../../adapters/credentials/enrol.ts';
import { readMember } from '../../../../adapters/credentials/org-files.ts';
import { loadIdentity } from '../../../../adapters/mesh/identity.ts';
import { OperatorClient } from '../../client/client.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { useNetwork } from '../../network.ts';
import { printAnswers } from '../ask/ask.ts';

/** A node that has just started must connect, and replicate the logs. */
const CONNECT_TIMEOUT_MS = 60_000;
const ANSWER_TIMEOUT_MS = 3 * 60_000;
const POLL_MS = 1_000;

/** A node that only runs generals cannot ask, so its issuer does. The answer is read from this node's copy of the logs. */
export const run: CommandHandler = async (args, terminal) => {
  useNetwork(terminal);
  const { node, org } = (await loadCliSettings(args, terminal)).settings;
  const { url, credential } = (await readMember(org.dir)) ?? {};
  if (url === undefined) {
    const fix = 'Run `mindmesh join` with an invite first. On an orchestrator, use `mindmesh ask`.';
    throw new MeshError('usage', { problem: 'this node has no credential from another node' }, { fix });
  }
  const { identity } = await loadIdentity(node.keyFile);
  const request = () => enrol(url, { credential, verifyAt: terminal.now() / 1_000 }, identity);
  const { asked } = await retryWhile('nobody-to-ask', request);
  if (asked === undefined) throw new MeshError('nobody-to-ask', { problem: 'the issuer sent no test question' });
  const client = new OperatorClient(node.socket);
  await retryWhile('not-found', () => client.explain(asked.eventId));
  return printAnswers(asked, { client, waitMs: ANSWER_TIMEOUT_MS }, args, terminal);
};

/** Repeats a request while a node responds with this error code. */
async function retryWhile<T>(code: 'nobody-to-ask' | 'not-found', request: () => Promise<T>): Promise<T> {
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    try {
      return await request();
    } catch (error) {
      if (!hasCode(error, 'daemon-refused') || error.facts.code !== code) throw error;
      if (waitedMs >= CONNECT_TIMEOUT_MS) {
        const fix = 'Run `mindmesh status` on this node: it must reach the mesh port of the orchestrators.';
        throw new MeshError(
          'daemon-refused',
          { status: 404, code, detail: String(error.facts.detail), fix },
          { cause: error },
        );
      }
    }
    await delay(POLL_MS);
  }
}
