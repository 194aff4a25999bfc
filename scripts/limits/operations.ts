import type { LimitTopic } from './limit.ts';

export const OPERATION_LIMITS: readonly LimitTopic[] = [];
