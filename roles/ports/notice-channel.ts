import type { EffectTarget } from '../../protocols/effects.ts';
import type { Kind } from '../../protocols/event.ts';
import type { ConvergingAdapter, EffectKind } from './effects.ts';

/** A chat that gets notices about events. */
export interface NoticeChannel {
  /**
   * Kind and name of its effects, which no other channel may share: the name is part of their keys, and the kind selects
   * the adapter that checks them later.
   */
  readonly effect: EffectKind;
  /** Kinds of event for which notices are sent. */
  readonly kinds: readonly Kind[];
  /** Where notices go; the adapter decodes it. */
  readonly target: EffectTarget;
  readonly adapter: ConvergingAdapter;
}

/** Why notices do not reach people. */
export interface NoticeProblem {
  readonly text: string;
  readonly fix: string;
}
