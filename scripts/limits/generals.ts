import type { LimitTopic } from './limit.ts';

export const GENERAL_LIMITS: readonly LimitTopic[] = [];
