/** Deliberate bugs in a node, each of which the simulator must detect. */
export const PLANTS = [
  'no sync',
  'no anti-entropy',
  'stored epoch',
  'no fence',
  'no accepted record',
  'flag beside the log',
  'gossip only',
  'no sweeper',
  'table ahead of its log',
  'no backoff',
  'done without an answer',
  'failures never expire',
  'tried tasks are overtaken',
] as const;

/** Those that only show where a disk stalls. */
export const STALL_PLANTS = ['stall unnoticed', 'acts after a stall'] as const;
export type Plant = (typeof PLANTS | typeof STALL_PLANTS)[number];

/** Those that only show where generals ask each other. */
export const ASKING_PLANTS = ['waiting parent keeps its place'] as const;
export type AskingPlant = (typeof ASKING_PLANTS)[number];

/** Seeds that are tried first, because those before them rarely meet the fault that shows the bug. */
export const LIKELY_SEEDS: Partial<Record<Plant, number>> = {
  'no sync': 5,
  'stored epoch': 5,
  'flag beside the log': 4,
  'gossip only': 16,
  'no sweeper': 7,
  'no backoff': 15,
  'done without an answer': 3,
  'failures never expire': 9,
  'tried tasks are overtaken': 21,
  'stall unnoticed': 26,
  'acts after a stall': 10,
};
