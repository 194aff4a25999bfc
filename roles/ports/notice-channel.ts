import type { EffectTarget } from '../../protocols/effects/effects.ts';
import type { Kind } from '../../protocols/events/event.ts';
import type { EffectKind } from './effects.ts';

/** A chat channel, and what it gets. */
export interface NoticeChannel {
  /** Selects the adapter. */
  readonly effect: EffectKind;
  /** Part of the keys of its effects, so no other channel may have the same. */
  readonly name: string;
  /**
   * Stands for the channel in the cards of the nodes that can post to it. Absent: each node announces the events that
   * it received, as older builds do, and there are no threads.
   */
  readonly id?: string;
  /** Where notices go; the adapter decodes it. */
  readonly target: EffectTarget;
  /** Kinds of event that are announced. */
  readonly events: readonly Kind[];
  /** Kinds of event whose results are posted. */
  readonly results: readonly Kind[];
  /** Globs over the names of the scheduled routes whose results are posted. */
  readonly schedules: readonly string[];
  /** Whether it gets approvals, questions and dead letters. */
  readonly waiting: boolean;
}

/** Why notices do not reach people. */
export interface NoticeProblem {
  readonly text: string;
  readonly fix: string;
}
