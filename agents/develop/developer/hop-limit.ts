import { MAX_HOPS } from '#protocols/effects/marker.ts';

/** Why an event that exceeds `MAX_HOPS` is skipped. */
export const HOP_LIMIT = `mindmesh stops after ${MAX_HOPS} automated steps in a row, to prevent loops`;
