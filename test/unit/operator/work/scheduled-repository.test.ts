import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resolveScheduledRepository } from '../../../../operator/work/scheduled-repository.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { issueEvent } from '../../../fakes/events.ts';
import { eventRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { createPlatforms, type Readable } from './platforms.ts';

const SHOP = 'git.test/acme/shop';
const BOTH = { github: ['acme/shop', 'acme/new'], gitea: ['acme/shop', 'acme/new', 'my_org/till'] };
const DOWN = new MeshError('disk-stalled', {});

const CASES: readonly { typed: string; readable?: Readable; githubUrl?: string; is?: string; code?: string }[] = [
  { typed: SHOP, is: SHOP },
  { typed: 'acme/shop', is: SHOP },
  { typed: 'https://git.test:3000/code/acme/shop/pulls/7', is: SHOP },
  { typed: 'https://git.test:3000/code/acme/new.git', is: 'git.test/acme/new' },
  { typed: 'https://github.com/acme/shop', is: 'acme/shop' },
  { typed: 'https://ghe.test/acme/new', githubUrl: 'https://ghe.test', is: 'acme/new' },
  { typed: 'https://github.com/acme/new', githubUrl: 'https://ghe.test', code: 'forge-unconfigured' },
  { typed: 'my_org/till', is: 'git.test/my_org/till' },
  { typed: 'acme/new', code: 'repository-ambiguous' },
  { typed: 'acme/shpo', code: 'not-found' },
  { typed: 'git.test/acme/shpo', code: 'not-found' },
  { typed: 'acme/..', code: 'not-found' },
  { typed: 'acme/*', code: 'not-found' },
  { typed: '', code: 'not-found' },
  { typed: 'https://elsewhere.test/acme/shop', code: 'forge-unconfigured' },
  { typed: 'acme/shop', readable: { ...BOTH, gitea: [] }, code: 'not-found' },
  { typed: 'acme/shop', readable: { ...BOTH, gitea: DOWN }, is: SHOP },
  { typed: 'acme/new', readable: { ...BOTH, gitea: DOWN }, code: DOWN.code },
  { typed: 'acme/shop', readable: {}, is: SHOP },
  { typed: 'acme/new', readable: {}, code: 'not-found' },
  { typed: 'https://github.com/acme/new', readable: {}, is: 'acme/new' },
];

for (const [index, { typed, readable = BOTH, githubUrl, is, code }] of CASES.entries()) {
  test(`operator / schedule / repository ${index}: "${typed}" gives ${is ?? code}`, async () => {
    const { replica, disk } = await startedNode('me');
    const event = issueEvent({}, { repository: SHOP, subject: `${SHOP}#7`, source: 'https://git.test/acme/shop' });
    await replica.append({ ...eventRecord(1), event: { ...event, data: { ...event.data, repositoryId: 1 } } });
    const parts = {
      platform: createPlatforms(readable, githubUrl),
      tables: disk,
      signal: new AbortController().signal,
    };
    const resolved = resolveScheduledRepository(typed, parts);
    if (is === undefined) await assert.rejects(resolved, { code });
    else assert.equal(await resolved, is);
  });
}
