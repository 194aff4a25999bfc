import { STREAM_PATHS } from '#protocols/api/operator-api.ts';
import { type TrialMessage, TrialMessageSchema, type TrialRequest, TrialRequestSchema } from '#protocols/api/trial.ts';
import { type TrialControl, toTrialError } from '#protocols/wire/trial-frames.ts';
import type { App } from '../app.ts';
import { formatActorName, requireCaller } from '../auth/caller.ts';
import { EventStreams, type SendLine } from './event-stream.ts';

export interface TrialApi {
  /** Returns the last message. @throws MeshError if the trial cannot start */
  tryGeneral(request: TrialRequest, control: TrialControl): Promise<TrialMessage>;
}

/** The stream starts with the trial, so that a refusal has its HTTP status. Closing the connection cancels the trial. */
export function trialRoute(app: App, api: TrialApi): void {
  const streams = new EventStreams(TrialMessageSchema, app.redact);
  app.addHook('preClose', async () => streams.end());
  const schema = { summary: 'Run a Markdown general without effects (server-sent events)', body: TrialRequestSchema };
  app.post(STREAM_PATHS.trial, { schema, config: { access: 'applier' } }, async (request, reply) => {
    const closed = new AbortController();
    reply.raw.once('close', () => closed.abort());
    let send: SendLine | undefined;
    let count = 0;
    const emit = (message: TrialMessage) => {
      if (count === 0) {
        reply.hijack();
        streams.open(reply.raw, (sendLine) => {
          send = sendLine;
          return () => closed.abort();
        });
      }
      count++;
      if (!reply.raw.writableEnded) send?.(String(count), message);
    };
    const by = formatActorName(requireCaller(request), request.body.by);
    const control = { signal: closed.signal, onProgress: (text: string) => emit({ type: 'progress', text }) };
    const last = await api.tryGeneral({ ...request.body, by }, control).catch((error: unknown) => {
      if (count === 0 && !closed.signal.aborted) throw error;
      return toTrialError(error);
    });
    emit(last);
    reply.raw.end();
  });
}
