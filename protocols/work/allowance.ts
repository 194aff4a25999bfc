import { DAY_MS } from '../time.ts';

/** The daily budget that people without write access share (T9). docs/models.md derives the figures. */
export const ALLOWANCE = {
  /** Applies unless `model.budgets.outsiders` is set. */
  defaultLimit: { tokens: 10_000_000 },
  /** The part that one person may use. */
  authorShare: 0.1,
  /** An open task holds back the retention, so it does not wait for ever. */
  maxWaitMs: 7 * DAY_MS,
} as const;
