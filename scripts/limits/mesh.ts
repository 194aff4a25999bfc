import type { LimitTopic } from './limit.ts';

export const MESH_LIMITS: readonly LimitTopic[] = [];
