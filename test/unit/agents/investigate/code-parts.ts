import assert from 'node:assert/strict';
import type { CodeReaderParts } from '../../../../agents/investigate/code/reader.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../protocols/repositories/review-defaults.ts';
import type { CommitDifference } from '../../../../roles/ports/code/own-commits.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { MemoryForge } from '../../../fakes/memory-forge.ts';
import { liteRuntime } from '../../../fakes/runtime-lite.ts';

export const HOME = cardOf('home', { asksGitHub: true, servesCode: ['acme/*'] });

/** Returns the parts of a node with a credential, on whose forge every name is an own commit. */
export function createReaderParts(difference?: CommitDifference): CodeReaderParts {
  const unused = () => assert.fail('not expected');
  return {
    self: HOME,
    reviewDefaults: NO_REVIEW_DEFAULTS,
    forge: new MemoryForge({ files: { 'a.ts': 'charge();\n' } }),
    git: { grep: unused, readFiles: unused, lineHistory: unused },
    ownCommits: {
      resolve: async (_repository, names) => names,
      listTags: unused,
      between: async () => difference ?? unused(),
    },
    redact: (text) => text,
    runtime: liteRuntime(),
  };
}
