import type { LimitTopic } from './limit.ts';

export const DEVELOPER_LIMITS: readonly LimitTopic[] = [];
