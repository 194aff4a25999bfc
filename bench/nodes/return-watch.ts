import type { Core } from '../../daemon/node/core.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { monotonicMs } from '../monotonic.ts';
import type { Returned, ReturnJob } from './messages.ts';

/** Follows, at an orchestrator, what happens when a node with a general becomes ready. */
export async function watchReturn({ node, alert, results }: ReturnJob, { replica, roster }: Core): Promise<Returned> {
  const whenCommitted = (matches: (record: MeshRecord) => boolean) =>
    new Promise<number>((resolve) =>
      replica.onCommit((entries) => {
        for (const { decoded } of entries) if (decoded.ok && matches(decoded.record)) resolve(monotonicMs());
      }),
    );
  let settled = 0;
  const firstResult = whenCommitted((record) => record.type === 'done' && record.eventId !== alert.id);
  const alertResult = whenCommitted((record) => record.type === 'done' && record.eventId === alert.id);
  const last = whenCommitted(
    (record) => record.type === 'settled' && record.eventId !== alert.id && ++settled >= results,
  );
  const readyAt = await new Promise<number>((resolve) =>
    roster.onChange(() => {
      const member = roster.members().find(({ presence }) => presence.card.name === node);
      // A node that reconnects is live at once, with the presence from its shutdown.
      const isReady = member?.live && member.presence.ready && !member.presence.draining;
      if (isReady) resolve(monotonicMs());
    }),
  );
  await replica.append({ type: 'event', at: Date.now(), event: alert });
  return { readyAt, firstResultAt: await firstResult, alertResultAt: await alertResult, settledAt: await last };
}
