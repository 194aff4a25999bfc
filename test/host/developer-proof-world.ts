import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listRemarkIds } from '../../agents/review/remarks/remarks.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../daemon/adapters/git/retrieval/syntax.ts';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { effectKey } from '../../protocols/effects/effects.ts';
import { withRemarkMarker } from '../../protocols/effects/marker.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildEventId } from '../../protocols/ids.ts';
import type { Finding } from '../../protocols/work/result.ts';
import { PROOF_TYPE } from '../../roles/policy/proof.ts';
import type { ForgeComment, ForgePullRequest } from '../../roles/ports/forge/forge.ts';
import { cardOf } from '../fakes/cards.ts';
import { OutsideWorld } from '../fakes/effect-world.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { type BootOptions, bootGeneral, type GeneralNode } from '../fakes/general-node.ts';
import { MemoryForge } from '../fakes/memory-forge.ts';
import { distributionRecord, doneRecord, eventId, eventRecord, SLOT, settledRecord } from '../fakes/records.ts';
import { replyEvent } from '../fakes/replies.ts';
import { reviewOf } from '../fakes/reviews.ts';
import { bareBranchEffect } from '../support/bare-branch-effect.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { needTool } from './need.ts';

export const WRONG = 'export const fee = (metres) => metres * 2;';
export const RIGHT = 'export const fee = (metres) => Math.max(0, metres) * 2;';
export const OLD_TEST =
  "import assert from 'node:assert';\nimport { test } from 'node:test';\nimport { fee } from './fee.js';\n\ntest('doubles', () => assert.equal(fee(1), 2));\n";
const FILES = {
  'package.json': '{"scripts":{"test":"node --test"},"type":"module"}\n',
  'fee.js': `${WRONG}\n`,
  'fee.test.js': OLD_TEST,
};
const FINDINGS: readonly Finding[] = [
  { severity: 'high', title: 'The fee is negative', detail: 'A refund.', where: 'fee.js', line: 1, replacement: RIGHT },
  { severity: 'medium', title: 'Rounding is missing', detail: 'Half cents.', where: 'fee.js' },
];
const repository = 'acme/app';

export type ProofRepository = Awaited<ReturnType<typeof startProofRepository>>;

export async function startProofRepository() {
  needTool('git');
  needTool('bwrap');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-proof-'));
  const bare = makeBareRepository(dir, repository, FILES);
  const server = await startGitServer(dir);
  const git = (...args: string[]) => execFileSync('git', ['-C', bare, ...args], { encoding: 'utf8' });
  const workshop = {
    syntax: new GrammarSyntax({ grammars: new Grammars() }),
    workspaces: new GitWorkspaces(
      { dir: join(dir, 'workspaces'), siteUrlOf: () => server.url, packages: 'none' },
      { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined },
    ),
  };
  const close = async () => {
    await server.close();
    await rm(dir, { recursive: true });
  };
  return { dir, bare, git, head: git('rev-parse', 'main').trim(), workshop, templates: loadTemplates(), close };
}

/** A reviewed pull request with two findings. The first has a thread, and is a regression unless the file is new. */
export function openReviewedPull({ bare, git, head, workshop, templates }: ProofRepository, isNew = false) {
  git('branch', '--force', 'work', head);
  const pull: { -readonly [K in keyof ForgePullRequest]?: ForgePullRequest[K] } = {
    head: { ref: 'work', sha: head, repository },
  };
  const review = reviewOf('security', FINDINGS, { head });
  const remarks = listRemarkIds(review);
  const marker = { hops: 1, key: effectKey(eventId(1), SLOT, 'review') };
  const by = { association: 'MEMBER', isBot: false, createdAt: '2026-01-01T00:00:00Z', path: 'fee.js' };
  const thread: ForgeComment[] = [
    { ...by, id: '1', author: 'mesh', body: withRemarkMarker('The fee is negative', marker, remarks[0] ?? '') },
  ];
  const conversation: ForgeComment[] = [];
  const forge = new MemoryForge({
    pullRequest: pull,
    files: FILES,
    reviewComments: thread,
    comments: conversation,
    changed: [
      isNew
        ? { path: 'fee.js', status: 'added', additions: 1, deletions: 0, patch: `@@ -0,0 +1 @@\n+${WRONG}` }
        : {
            path: 'fee.js',
            status: 'modified',
            additions: 1,
            deletions: 1,
            patch: `@@ -1 +1 @@\n-${RIGHT}\n+${WRONG}`,
          },
    ],
  });
  const [replies, comments] = [new OutsideWorld(), new OutsideWorld()];
  const adapters = {
    reply: replies.adapter(),
    comment: comments.adapter(),
    branch: bareBranchEffect(bare),
    'pull-request': new OutsideWorld().exact(),
  };
  const card = cardOf('node', { offers: ['developer-general'] });
  const threads = {
    ownLogin: async () => 'mesh',
    ours: async () => [],
    summary: async () => undefined,
    requestsForChanges: async () => [],
  };
  const boot = (options: BootOptions) =>
    bootGeneral({ card, forge, threads, adapters, workshop, templates, ...options });
  const recordReview = async ({ replica }: GeneralNode) => {
    const { slot, general, engine, answer, note } = review;
    const { result, ...done } = doneRecord(1, { slot });
    await replica.append(eventRecord(1, { event: pullRequestEvent({}, { id: eventId(1) }) }));
    await replica.append(distributionRecord(1, [card.peer]));
    await replica.append({ ...done, result: { ...result, general, engine, answer, review: note } });
    await replica.append(settledRecord(1));
  };
  let events = 1;
  /** A member's comment, by default in the thread. */
  const comment = (body: string, fields: Partial<MeshEvent> = {}): MeshEvent => {
    const event = replyEvent(body, { id: eventId(++events), ...fields });
    thread.splice(1, 1, { ...by, id: '2', author: event.actor, body, inReplyTo: '1' });
    if (event.kind === 'pr_commented') conversation.splice(0, 1, { ...by, id: '2', author: event.actor, body });
    return event;
  };
  /** The event of `reviews.prove` for both findings. */
  const requestAutomatically = (): MeshEvent => {
    const id = buildEventId('replay', `proof-${++events}`);
    const sender = { actor: 'mindmesh', actortype: 'bot', authorassociation: 'NONE' } as const;
    const event = pullRequestEvent({}, { id, type: PROOF_TYPE, kind: 'status_changed', ...sender });
    return { ...event, data: { ...event.data, facts: { head, remarks: remarks.join(' ') } } };
  };
  const listTexts = ({ items }: OutsideWorld) => items.map(({ body }) => String(body));
  return {
    pull,
    forge,
    thread,
    remarks,
    boot,
    recordReview,
    comment,
    requestAutomatically,
    replies: () => listTexts(replies),
    comments: () => listTexts(comments),
  };
}
