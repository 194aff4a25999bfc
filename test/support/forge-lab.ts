import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { ComposedPlatforms } from '../../daemon/node/forges/platform.ts';
import type { EffectAdapters } from '../../roles/ports/effects.ts';
import type { Feed } from '../../roles/ports/forge/feed.ts';
import type { Forge } from '../../roles/ports/forge/forge.ts';
import type { ReviewThreads } from '../../roles/ports/forge/review-threads.ts';
import { configOf } from '../unit/daemon/node/config/loading.ts';
import type { BareRepository, Files } from './github-lab/bare-repository.ts';
import type { Person } from './github-lab/person.ts';
import { createPlatform } from './platform.ts';

export const FIRST_FILES: Files = {
  'README.md': '# App\n',
  'a.txt': 'a\n',
  'blob.bin': 'a\0b',
  'run.sh': '#!/bin/sh\n',
  'src/a.ts': 'one\ntwo\nthree\n',
};

export type ForgePerson = Pick<
  Person,
  'openIssue' | 'comment' | 'reply' | 'push' | 'openPull' | 'editPull' | 'review' | 'merge' | 'status' | 'request'
> & {
  /** Resets a branch to a commit. @returns its sha */
  forcePush(reset: { branch: string; to: string }): Promise<string>;
};

/** What one node has of a forge, as the account `mesh-bot`. */
export interface ForgeNode {
  readonly dataDir: string;
  readonly platforms: ComposedPlatforms;
  readonly forge: Forge;
  readonly threads: ReviewThreads;
  readonly effects: Required<EffectAdapters>;
  openFeed(repository: string): Promise<Feed>;
}

/** A forge with one public repository, whose `main` begins with `FIRST_FILES`. */
export interface ForgeLab extends ForgeNode {
  readonly repository: string;
  /** Another node with the same account. */
  readonly peer: ForgeNode;
  /** `alice` owns the repository, `bob` may write, and `mallory` is a stranger. */
  as(login: 'alice' | 'bob' | 'mallory'): ForgePerson;
  /** Returns the branches as they are now. */
  bare(): Promise<BareRepository>;
}

const EFFECTS = 'comments: on, reviews: verdicts, labels: on, issues: on, checks: on, pullRequests: on, merges: on';

/** @param sections of the configuration, which find the token in `$TOKEN` */
export async function connectNode(dir: string, sections: string, token: string): Promise<ForgeNode> {
  const yaml = `node: {dataDir: ${await mkdtemp(join(dir, 'node-'))}}\neffects: {${EFFECTS}}\n${sections}\n`;
  const { config } = await configOf({ yaml, env: { TOKEN: token } });
  const platforms = await createPlatform(config);
  const client = platforms.client ?? assert.fail('no client');
  const openFeed = (name: string) => platforms.of(name).client?.openFeed?.(name) ?? assert.fail('no feed');
  const effects = (await client.loadEffects()) as ForgeNode['effects'];
  return {
    dataDir: config.node.dataDir,
    platforms,
    forge: client.forge,
    threads: await client.loadThreads(),
    effects,
    openFeed,
  };
}

let branches = 0;

export function nameBranch(): string {
  return `feature/x${++branches}`;
}

/** Opens a pull request of alice, which by default adds one file. */
export async function openChange(lab: ForgeLab, { files, draft = false }: { files?: Files; draft?: boolean } = {}) {
  const head = nameBranch();
  const sha = await lab
    .as('alice')
    .push({ branch: head, files: files ?? { [`${head}.txt`]: 'x\n' }, message: `On ${head}` });
  const number = await lab.as('alice').openPull({ head, title: `Of ${head}`, draft });
  return { head, sha, number, at: { repository: lab.repository, number } };
}
