import { test } from 'node:test';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import { freezeBusyNode, STORY_MS } from './stalled-disk.ts';

test('host / two builds / a node of 0.3.0 takes over from one whose disk stalls', { timeout: STORY_MS }, async (t) => {
  await freezeBusyNode(t, (await daemonOfRelease('7207cd8c0')).args[0]);
});
