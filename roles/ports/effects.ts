import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import type { Marker } from '#protocols/effects/marker.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';

/**
 * Class of each kind of effect outside the mesh (E1, E2; see docs/delivery.md).
 *
 * - exact: the service itself rejects a duplicate, by name or by the expected old value.
 * - converging: the service stores whatever it is sent. So each item is written with a hidden marker and listed by it,
 * and all but the lowest id are removed.
 */
export const EFFECT_CLASSES = {
  /** The run object and its Jobs are unique by name. */
  job: 'exact',
  /** A git ref is created or moved only from the expected old sha. */
  branch: 'exact',
  /** GitHub allows only one open pull request from one head branch to one base. */
  'pull-request': 'exact',
  /** A description has one entry for a commit, so a repeat changes nothing. */
  description: 'exact',
  /** A draft becomes ready once. */
  'ready-for-review': 'exact',
  /** A pull request is merged once, with the expected head. */
  merge: 'exact',
  /** An issue either has a label or not. */
  label: 'exact',
  /** Only the latest status of a context counts, so a repeat changes nothing. */
  status: 'exact',
  /** A review thread is either resolved or not. */
  'resolved-thread': 'exact',
  /** The inline comment of a remark has one note, so a repeat changes nothing. */
  'remark-note': 'exact',
  /** A review that requests changes is either dismissed or not. */
  dismissal: 'exact',
  /** An account can add each reaction to a comment only once. */
  reaction: 'exact',
  /** An issue has one parent. */
  'sub-issue': 'exact',
  issue: 'converging',
  comment: 'converging',
  /** A comment in a review thread. */
  reply: 'converging',
  review: 'converging',
  'check-run': 'converging',
  /** A Discord message. */
  notice: 'converging',
  'slack-notice': 'converging',
} as const;
export type EffectKind = keyof typeof EFFECT_CLASSES;

/**
 * A service that creates duplicates unless the caller checks. Every method throws a `MeshError`: a final one if the
 * service rejected the request, and a retryable one (like any other error) if it is unknown whether the request arrived.
 */
export interface ConvergingAdapter {
  readonly class: 'converging';
  /** Returns what the mesh has written with this key, lowest id first. Only items by the mesh's own accounts count. */
  list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]>;
  /** Writes another item, whatever exists. The adapter decodes `body` itself. */
  write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef>;
  /** Does nothing if the item no longer exists. */
  remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void>;
  /** Replaces the text of an item. Absent if items cannot be changed. */
  rewrite?(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void>;
}

/**
 * Outcome of an attempt to create an item:
 * - created: by this call
 * - exists: from an earlier call for the same effect
 * - conflict: something else exists, or the old value is not the expected one
 */
export type CreationOutcome =
  | { readonly outcome: 'created' | 'exists'; readonly ref: EffectRef }
  | { readonly outcome: 'conflict'; readonly problem: string; readonly fix?: string };

/** An idempotent service: it accepts each item only once. Throws like a converging adapter. */
export interface ExactAdapter {
  readonly class: 'exact';
  create(target: EffectTarget, marker: Marker, spec: unknown, signal: AbortSignal): Promise<CreationOutcome>;
}

export type EffectAdapter = ConvergingAdapter | ExactAdapter;
/** This node cannot perform kinds without an adapter. */
export type EffectAdapters = {
  readonly [K in EffectKind]?: EffectAdapter & { readonly class: (typeof EFFECT_CLASSES)[K] };
};

/** Something that must happen outside the mesh once for its event, slot and name. */
export interface Effect {
  readonly eventId: EventId;
  readonly slot: SlotId;
  /** Distinguishes the effects of one task, such as `result`. */
  readonly name: string;
  readonly kind: EffectKind;
  readonly target: EffectTarget;
  /** What the adapter writes. A retry may have another text, but the item that was written first stays. */
  readonly body: unknown;
  /**
   * True if several events share this effect: it is named by its target instead of its event, and has the text of the
   * latest event.
   */
  readonly isStanding?: boolean;
  /**
   * A key that is derived from something else (`sharedKey`). Other nodes may write the same effect, so it is looked up
   * first.
   */
  readonly key?: EffectKey;
  /**
   * Digest of its content. A standing effect that was recorded with a different digest is rewritten; without this field
   * it never is.
   */
  readonly says?: string;
  /** Hops from a person's action: one more than the event has (T6). */
  readonly hops: number;
  /** True if an execution of this task has begun before, on any node: check first, whatever the log says. */
  readonly isRepeat: boolean;
  /**
   * True if a delay is worse than a copy that is removed later. A rate limit on listing then holds back only an effect
   * with a recorded intent, or a shared one.
   */
  readonly isUrgent?: boolean;
}

export interface EffectResult {
  readonly key: EffectKey;
  readonly ref: EffectRef;
  /** repeated: a record already says that the effect exists, so the service was not called. */
  readonly outcome: 'performed' | 'repeated';
}

/** Performs effects, each once. */
export interface EffectService {
  /** True if the configuration allows this kind of effect and the node has what it needs. */
  serves(kind: EffectKind): boolean;
  /**
   * Resolves once the effect exists and is recorded.
   * @throws MeshError `effect-unserved`, `effect-conflict`, the service's rejection, or the last error if all tries
   * failed
   */
  perform(effect: Effect, signal: AbortSignal): Promise<EffectResult>;
}
