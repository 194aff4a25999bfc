import type { LimitTopic } from './limit.ts';

export const REVIEW_LIMITS: readonly LimitTopic[] = [];
