import type { EffectTarget } from '#protocols/effects/effects.ts';
import type { Kind } from '#protocols/events/event.ts';
import type { ThreadCommand } from '#protocols/work/thread-command.ts';
import type { EffectKind } from './effects.ts';

/** A chat channel, and the notices that it receives. */
export interface NoticeChannel {
  /** Selects the adapter. */
  readonly effect: EffectKind;
  /** Unique, because it is part of the keys of the channel's effects. */
  readonly name: string;
  /**
   * Identifies the channel on the cards of the nodes that can post to it. If undefined, each node announces the events
   * that it received, without threads.
   */
  readonly id?: string;
  /** Where notices go; the adapter decodes it. */
  readonly target: EffectTarget;
  /** Kinds of event that are announced. */
  readonly events: readonly Kind[];
  /** Kinds of event whose results are posted. */
  readonly results: readonly Kind[];
  /** Matchers that an alert must satisfy. Absent: the channel gets all alerts. */
  readonly labels?: readonly string[];
  /** Globs over the names of the scheduled routes whose results are posted. */
  readonly schedules: readonly string[];
  /** Whether it gets approvals, questions, dead letters and lasting problems. */
  readonly waiting: boolean;
  /** Ids of the people and groups who may ask questions there. Absent: nobody. */
  readonly askers?: readonly string[];
  /** The commands that they may use. Absent: none. */
  readonly commands?: readonly ThreadCommand[];
}

/** Why notices are not delivered. */
export interface NoticeProblem {
  readonly text: string;
  readonly fix: string;
}
