import { startHandshake } from '../../daemon/adapters/mesh/border/handshake.ts';
import { UNAUTHENTICATED_LIMITS } from '../../daemon/adapters/mesh/border/limits.ts';
import { OrgConnection } from '../../daemon/adapters/mesh/border/org-connection.ts';
import { OrgLimiter } from '../../daemon/adapters/mesh/border/org-limiter.ts';
import { joinFrames } from '../../daemon/adapters/mesh/frame-splitter.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { decodeHello } from '../../protocols/wire/border-frames.ts';
import type { Credentials } from '../../roles/ports/orgs/credentials.ts';
import { FakeStream } from '../fakes/fake-stream.ts';
import { settled } from '../fakes/manual-runtime.ts';
import { liteRuntime, silentLogger, silentMeter } from '../fakes/runtime-lite.ts';
import { chunksOf, type Random } from './damage.ts';
import type { Outcome } from './kinds.ts';

/** Turns of the event loop until a frame is processed whose sender was checked. */
const TURNS = 3;

/** Says these frames at the border as a caller, each after the one before was accepted. Returns what became of the last. */
export async function converse(
  credentials: Pick<Credentials, 'check'>,
  frames: readonly Uint8Array[],
  { peer, random }: { readonly peer: PeerId; readonly random: Random },
): Promise<Outcome> {
  const stream = new FakeStream(peer);
  const runtime = liteRuntime();
  const codes: string[] = [];
  let checked: Promise<unknown> | undefined;
  /** The caller was admitted, or one of its requests was passed on. */
  let accepted = 0;
  const answer = async () => {
    accepted++;
    return { type: 'accepted' as const };
  };
  startHandshake(
    { first: UNAUTHENTICATED_LIMITS },
    {
      connection: stream.connection,
      stream: stream.asStream,
      log: silentLogger,
      verify: (hello, caller) => {
        const checking = credentials.check(decodeHello(hello, caller), caller, 'orchestrator');
        checked = checking.catch(() => undefined);
        return checking;
      },
      admit: (holder, link) => {
        accepted++;
        const share = new OrgLimiter(answer, { runtime, meter: silentMeter });
        const learn = async () => accepted++;
        return new OrgConnection(holder, { link, share, runtime, learn, ended: () => undefined });
      },
      failed: ({ code }) => codes.push(code),
    },
  ).admitted.catch(() => undefined);
  for (const [at, frame] of frames.entries()) {
    for (const chunk of chunksOf(joinFrames([frame]), random)) stream.receive(chunk);
    await checked;
    for (let turn = 0; stream.status === 'open' && accepted === at && turn < TURNS; turn++) await settled();
  }
  if (codes.includes('internal')) return { crash: codes.join() };
  if (accepted === frames.length) return 'accepted';
  if (stream.status === 'open' || accepted < frames.length - 1)
    return { crash: `it neither took nor refused it ${codes}` };
  return stream.sent.length === 0 ? 'refused' : { crash: 'it refused it with an answer' };
}
