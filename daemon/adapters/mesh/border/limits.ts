import { BORDER_LIMITS } from '#protocols/orgs/border.ts';
import type { FrameLimits } from '../frame-splitter.ts';

/** Limits for connections with other orgs. Times are in milliseconds. */
export const LIMITS = {
  /** All admitted connections. Each known org may have an equal share of them. */
  connections: 256,
  /** An org needs no more, even if few orgs are known. */
  connectionsOfOrg: 32,
  /**
   * Connections whose caller has not been admitted yet. Beyond this the oldest is closed, so that idle callers cannot
   * lock others out.
   */
  strangers: 64,
  /** A caller that has not been admitted by then is disconnected. */
  helloMs: 5_000,
  /** Dialling, the handshake and both hellos. */
  callMs: 8_000,
  /** Requests of one org that are processed at once, over all of its connections. */
  requestsOfOrg: 64,
  /** Timeout for a reply. A side that misses it has stopped working. */
  answerMs: BORDER_LIMITS.waitMs + 15_000,
  /**
   * Short enough that an expired credential ends its connection within a minute, even if a timer is late. Changes of the
   * policy and revocations act at once.
   */
  checkMs: 30_000,
  /**
   * A removed partner stays connected until the open tasks are cancelled, but no longer than this. That waits for all
   * orchestrators to load the policy, which takes up to two minutes in Kubernetes.
   */
  removalMs: 180_000,
  /** compat: 0.6.0 does not confirm the last message, and needs this time to poll for the cancellations. */
  farewellMs: 15_000,
  /** One stream for frames, and a few for pings. Each can buffer 256 KiB. */
  streams: 4,
} as const;

/** Buffers no more than a single hello. */
export const UNAUTHENTICATED_LIMITS: FrameLimits = {
  frameBytes: BORDER_LIMITS.helloBytes,
  bufferedBytes: BORDER_LIMITS.helloBytes + 4,
};

/** An unfinished frame and one read, which after a pause can be a whole receive window. */
export const MEMBER_LIMITS: FrameLimits = { frameBytes: BORDER_LIMITS.frameBytes, bufferedBytes: 4 * 1024 * 1024 };
