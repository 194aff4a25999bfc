import type { LimitTopic } from './limit.ts';

export const ALERT_LIMITS: readonly LimitTopic[] = [];
