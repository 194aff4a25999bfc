import type { LimitTopic } from './limit.ts';

export const INTERFACE_LIMITS: readonly LimitTopic[] = [];
