import { before } from 'node:test';
import type { Sandboxes } from '../../../daemon/adapters/sandbox/workspace/sandbox.ts';
import { nodeImage } from '../../../scripts/build/images/language-images.ts';
import { MEMORY_BYTES, sandboxContract } from '../../contract/sandbox/sandbox-contract.ts';
import { giveImage } from '../own-images.ts';
import { useSandboxNamespace } from './jobs.ts';

const { create } = useSandboxNamespace();
let sandboxes: Sandboxes | undefined;
before(async () => giveImage(await nodeImage()));

sandboxContract('Jobs', () => {
  sandboxes ??= create({ limits: { memoryBytes: MEMORY_BYTES } });
  return sandboxes;
});
