import * as z from 'zod';
import { EpochSchema, PeerIdSchema } from '../ids.ts';

export const count = z.int().nonnegative();
/** Wall-clock milliseconds. */
export const at = z.int().nonnegative();
export const positionFields = { origin: PeerIdSchema, epoch: EpochSchema, seq: count };
