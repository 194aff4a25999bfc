import { createRuntime } from '../../../daemon/adapters/runtime/runtime.ts';
import { openStore } from '../../../daemon/adapters/store/level.ts';
import { PROJECTIONS } from '../../../daemon/node/agents.ts';
import { buildEventId, buildSlotId, type EventId } from '../../../protocols/ids.ts';
import { assembleEffects } from '../../../roles/effects/assemble.ts';
import { General } from '../../../roles/general/general.ts';
import { toAgentHandler } from '../../../roles/general/workflow/runner.ts';
import { Replica } from '../../../roles/replica/replica.ts';
import { defaultParts, withHandlers } from '../../fakes/agent-parts.ts';
import { cardOf, peerNamed } from '../../fakes/cards.ts';
import { meshEvent } from '../../fakes/events.ts';
import { fakeIdentity } from '../../fakes/fake-identity.ts';
import { silentLogger, silentMeter } from '../../fakes/runtime-lite.ts';
import { GENERAL, stageAdapter, talk } from './talk.ts';

/**
 * A process with one general and a real store, to be killed by its driver. Receives `{offer: number}`, and sends
 * `{up: true}`, `{accepted: number}`, and `{done: event id}` for each such record, including those of earlier lives.
 */
const [dir = '', url = ''] = process.argv.slice(2);
const say = (message: object) => process.send?.(message);
const OWNER = peerNamed('owner');
const card = {
  ...cardOf('talker'),
  generals: [{ name: GENERAL, specialisations: [], concurrency: 16, capacity: 64 }],
};

void main();

async function main(): Promise<void> {
  const runtime = createRuntime(silentLogger);
  const { disk, tables } = await openStore({ dir }, { runtime });
  const identity = fakeIdentity(card.peer);
  const meter = silentMeter;
  const journal = new Replica(
    { card },
    { disk, tables, identity, runtime, projections: PROJECTIONS, meter, redact: (text: string) => text },
  );
  await journal.start();
  journal.onCommit((entries) => {
    for (const { decoded } of entries)
      if (decoded.ok && decoded.record.type === 'done') say({ done: decoded.record.eventId });
  });
  const effects = assembleEffects(
    { self: card.peer },
    { adapters: { comment: stageAdapter(url) }, journal, tables, runtime, meter },
  );
  const general = new General(
    { self: card, generals: card.generals },
    withHandlers({
      ...defaultParts(card),
      journal,
      tables,
      runtime,
      meter,
      templates: { render: (name) => name },
      handler: toAgentHandler(talk(url, () => effects.service)),
      dispatcher: { offer: () => Promise.reject(new Error('a general offers nothing')), note: () => undefined },
    }),
  );
  await effects.start();
  await general.start();
  for (const [key] of await tables.range('ended')) say({ done: key.split('\u0000', 1)[0] });
  // The channel to the driver keeps the process alive, because this general has no mesh.
  process.on('message', (message: { offer: number }) => void offer(general, message.offer));
  process.on('disconnect', () => process.exit());
  say({ up: true });
}

async function offer(general: General, number: number): Promise<void> {
  const eventId: EventId = buildEventId('github', `session-${number}`);
  const subject = `acme/app#${number}`;
  const reply = await general.offer(OWNER, {
    type: 'offer',
    eventId,
    slot: buildSlotId(GENERAL),
    general: GENERAL,
    subject,
    number: 0,
    priority: 'normal',
    attempts: 0,
    deadline: Date.now() + 86_400_000,
    event: meshEvent({ id: eventId, subject }),
  });
  if (reply.type === 'accept') say({ accepted: number });
}
