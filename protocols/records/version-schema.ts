import * as z from 'zod';
import { RECORD_VERSION } from './version.ts';

/** It is not in `version.ts`, because the thread that reads webhooks imports that file and must not load zod. */
export const RecordVersionSchema = z.literal(RECORD_VERSION);
