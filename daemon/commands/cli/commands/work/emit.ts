import { createHmac, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { truncate } from '#lib/truncate.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { getString, usageError } from '../../args.ts';
import { parseErrorResponse } from '../../client/error-response.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { useNetwork } from '../../network.ts';
import type { Terminal } from '../../terminal.ts';
import { resolveWebhookTarget } from './emit-target.ts';
import { type EmittedView, emittedRendering } from './emit-view.ts';

/** GitHub's own delivery timeout. */
const DELIVERY_TIMEOUT_MS = 10_000;

/** Signs a payload and sends it as GitHub would. Exits with 0 if it was accepted, even as a duplicate. */
export const run: CommandHandler = async (args, terminal) => {
  useNetwork(terminal);
  const input = parseInput(await readPayload(getString(args, 'payload'), terminal));
  const event = getString(args, 'event') ?? input.event;
  if (event === undefined) throw usageError('the GitHub event name is required, e.g. --event pull_request');
  const delivery = getString(args, 'delivery') ?? input.delivery ?? randomUUID();
  const { url, secret } = await resolveWebhookTarget(args, terminal);
  const signature = createHmac('sha256', secret.reveal()).update(input.body).digest('hex');
  const response = await post(url, input.body, {
    'content-type': 'application/json',
    'user-agent': 'mindmesh-emit',
    'x-github-event': event,
    'x-github-delivery': delivery,
    'x-hub-signature-256': `sha256=${signature}`,
  });
  const responseBody = await response.text();
  if (!response.ok) {
    terminal.stderr.write(`sent to ${url}\n`);
    throw parseErrorResponse(response.status, responseBody);
  }
  await print({ ...buildView(response.status, delivery, responseBody), url }, emittedRendering, args, terminal);
  return EXIT.ok;
};

async function readPayload(file: string | undefined, { stdin, cwd }: Terminal): Promise<Buffer> {
  if (file !== undefined && file !== '-') {
    return readFile(resolve(cwd, file)).catch((error: unknown) => {
      throw usageError(`cannot read the payload: ${errorMessage(error)}`, { cause: error });
    });
  }
  if (file === undefined && stdin.isTTY) {
    throw usageError('a payload is required: pass a file, or - for standard input');
  }
  return stdin.read();
}

interface EmitInput {
  readonly body: Buffer;
  readonly event?: string;
  readonly delivery?: string;
}

/** An event as @octokit/webhooks passes it on: `{id, name, payload}`. */
const EnvelopeSchema = z.strictObject({ id: z.string().optional(), name: z.string(), payload: z.looseObject({}) });

/** A payload is signed byte for byte; only one in an envelope is serialised again. */
function parseInput(body: Buffer): EmitInput {
  // Invalid JSON is sent as it is: that is a way to test the aggregator.
  const envelope = EnvelopeSchema.safeParse(parseJson(body.toString('utf8')));
  if (!envelope.success) return { body };
  const { id, name, payload } = envelope.data;
  return { body: Buffer.from(JSON.stringify(payload)), event: name, delivery: id };
}

async function post(url: string, body: Buffer, headers: Readonly<Record<string, string>>): Promise<Response> {
  try {
    return await fetch(url, {
      method: 'POST',
      body: new Uint8Array(body),
      headers,
      signal: AbortSignal.timeout(DELIVERY_TIMEOUT_MS),
    });
  } catch (error) {
    throw new MeshError('webhook-unreachable', { url, problem: describeFetchError(error) }, { cause: error });
  }
}

/** `fetch` only reports that it failed; the reason is in its cause. */
function describeFetchError(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause === undefined ? errorMessage(error) : errorMessage(cause);
}

const ResponseSchema = z.looseObject({
  message: z.string().optional(),
  event_id: z.string().optional(),
  duplicate: z.boolean().optional(),
});

function buildView(status: number, delivery: string, responseBody: string): Omit<EmittedView, 'url'> {
  // A response that is not JSON is not from an aggregator, and is shown as it is.
  const value = responseBody === '' ? {} : (parseJson(responseBody) ?? { message: truncate(responseBody, 200) });
  const { message, event_id, duplicate } = ResponseSchema.catch({}).parse(value);
  return {
    status,
    delivery,
    event_id,
    duplicate,
    message: message ?? (status === 204 ? 'ignored: not a supported event' : 'accepted'),
  };
}
