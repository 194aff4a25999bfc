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
] as const;
export type Plant = (typeof PLANTS)[number];
