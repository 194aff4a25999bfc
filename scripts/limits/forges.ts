import type { LimitTopic } from './limit.ts';

export const FORGE_LIMITS: readonly LimitTopic[] = [];
