import * as z from 'zod';

export const ENDING_LIMITS = { days: 90, perAlert: 5, total: 5_000, changes: 8, textChars: 300 } as const;

const at = z.int().nonnegative().max(8.64e15);

const digest = z.string().regex(/^\w{1,64}$/);

const EndingChangeSchema = z.object({
  at,
  /** `revert`, `merge`, `deployment`, or a kind of a newer version. */
  kind: z.string(),
  /** `acme/shop#42`, or `acme/shop@1a2b3c4 to production`. */
  name: z.string(),
  url: z.string().optional(),
  /** Of a pull request. Absent if its readers may not see the repository, and in records. */
  title: z.string().optional(),
});
export type EndingChange = z.infer<typeof EndingChangeSchema>;

/** What happened while alerts fired. It states the order of events, and no cause of the recovery. */
export const AlertEndingSchema = z.object({
  startedAt: at,
  endedAt: at,
  /** Set if no alert fired for a part of that time. */
  hasPauses: z.literal(true).optional(),
  /** One sentence, after a label that says how far it can be trusted. */
  diagnosis: z.string().optional(),
  /** The change that the diagnosis blames. */
  suspect: EndingChangeSchema.pick({ name: true, url: true }).optional(),
  /** Oldest first. */
  changes: z.array(EndingChangeSchema),
  /** Number of further changes. */
  omitted: z.int().positive().optional(),
});
export type AlertEnding = z.infer<typeof AlertEndingSchema>;

export const KeptEndingSchema = AlertEndingSchema.extend({
  /** Hash of the alert's name, cluster, namespace and workload. */
  alert: digest,
  /** Hash of the labels that all its firings have. compat: 0.6.0 has none, and its endings are not recalled. */
  labelsDigest: digest.optional(),
  /** Time of `diagnosis`. A later one replaces it. */
  diagnosedAt: at.optional(),
});
export type KeptEnding = z.infer<typeof KeptEndingSchema>;
