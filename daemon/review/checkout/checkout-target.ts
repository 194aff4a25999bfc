import { existsSync, realpathSync } from 'node:fs';
import { basename } from 'node:path';
import type { ReviewRequest } from '../../../protocols/api/review.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { truncateAtLine } from '../../../roles/general/briefing/document.ts';
import type { ForgePullRequest } from '../../../roles/ports/forge/forge.ts';
import type { Config } from '../../config/config.ts';
import type { GitDirectories } from '../../workspace/reader/git-directories.ts';
import { LocalDirectory } from '../../workspace/reader/local-directory.ts';
import { withCache } from '../cached-forge.ts';
import type { ReviewTarget, TargetParts } from '../target.ts';
import { Checkout } from './checkout.ts';
import { CheckoutForge } from './checkout-forge.ts';
import { commitEmptyTree, commitWorkingTree } from './snapshot.ts';

interface CheckoutChange extends Pick<ForgePullRequest, 'base' | 'head' | 'title' | 'body'> {
  readonly change: Omit<ReviewTarget['change'], 'repository'>;
  readonly baseTip: string;
  readonly notes: readonly string[];
}

/** The messages of the newest commits, up to this many, serve as the pull request description. */
const MAX_MESSAGES = 30;
const MAX_BODY_CHARS = 8_000;
const MAX_NAMED_FILES = 20;

/** @throws MeshError `not-found` for an unknown commit, `usage`, `git-failed` */
export async function openCheckoutTarget(
  { cwd, base, head = 'HEAD' }: ReviewRequest,
  parts: TargetParts,
): Promise<ReviewTarget> {
  const checkout = await Checkout.open({ ...parts, cwd });
  const [repository, { change, baseTip, notes, ...fields }] = await Promise.all([
    findRepositoryName(checkout),
    base === undefined ? readUncommitted(checkout, parts.config.node) : readCommits(checkout, base, head),
  ]);
  const pull: ForgePullRequest = {
    ...fields,
    repository,
    number: 1,
    state: 'open',
    draft: false,
    merged: false,
    author: 'author',
    association: 'OWNER',
    labels: [],
    url: '',
  };
  const forge = new CheckoutForge(checkout, pull, baseTip);
  const scratch = new LocalDirectory({ gitDir: checkout.scratch.gitDir });
  // The scratch repository has the commits, but no branches.
  const directories: GitDirectories = {
    use: async (request, signal, work) =>
      scratch.use({ ...request, ref: await forge.tip({ branch: request.ref }) }, signal, work),
  };
  return { change: { ...change, repository }, pull, forge: withCache(forge), directories, notes };
}

async function readUncommitted(checkout: Checkout, { dataDir, keyFile }: Config['node']): Promise<CheckoutChange> {
  const last = await checkout.query(['rev-parse', '--verify', '--quiet', 'HEAD^{commit}']);
  const base = last ?? (await commitEmptyTree(checkout));
  // A node that runs in this directory stores its keys there.
  const isNodeHere = existsSync(keyFile) && existsSync(dataDir);
  const { sha, leftOut, secretFiles } = await commitWorkingTree(
    checkout,
    base,
    isNodeHere ? realpathSync(dataDir) : undefined,
  );
  const notes = [
    leftOut.length > 0 &&
      `Skipped untracked paths that are larger than 8 MiB, nested repositories or node data: ${formatNames(leftOut)}.`,
    secretFiles.length > 0 &&
      `Skipped untracked files that usually contain secrets: ${formatNames(secretFiles)}. To review one, stage it with \`git add\`.`,
  ];
  return {
    change: { kind: 'uncommitted', name: 'uncommitted changes', base: last },
    title: 'Uncommitted changes',
    body: '',
    base: { ref: await findBranchName(checkout, 'HEAD'), sha: base },
    head: { ref: 'working-tree', sha },
    baseTip: base,
    notes: notes.filter((note) => note !== false),
  };
}

function formatNames(paths: readonly string[]): string {
  const more = paths.length > MAX_NAMED_FILES ? [`and ${paths.length - MAX_NAMED_FILES} more`] : [];
  return [...paths.slice(0, MAX_NAMED_FILES), ...more].join(', ');
}

async function readCommits(checkout: Checkout, baseName: string, headName: string): Promise<CheckoutChange> {
  const baseTip = await resolveCommit(checkout, baseName);
  const head = await resolveCommit(checkout, headName);
  const [mergeBase, baseRef, headRef, log, status] = await Promise.all([
    checkout.query(['merge-base', baseTip, head]),
    findBranchName(checkout, baseName),
    findBranchName(checkout, headName),
    checkout.run(['rev-list', '--no-merges', `--max-count=${MAX_MESSAGES}`, '--format=%B%x00', head, `^${baseTip}`]),
    headName === 'HEAD' ? checkout.query(['status', '--porcelain', '--untracked-files=no']) : undefined,
  ]);
  if (mergeBase === undefined && !checkout.isShallow) {
    const problem = `${baseName} and ${headName} have no common ancestor`;
    throw new MeshError('usage', { problem }, { fix: 'Set --base to the branch that the change started from.' });
  }
  const base = mergeBase ?? baseTip;
  const messages = log
    .split('\0')
    .slice(0, -1)
    .map((entry) => entry.replace(/^\s*commit \w+\n/, '').trim())
    .toReversed();
  const [title = headRef, ...rest] = messages.join('\n\n').split('\n');
  const notes = [
    mergeBase === undefined &&
      `This shallow clone does not contain the merge base of ${headName} and ${baseName}, so newer changes on ${baseName} appear as removals. Run \`git fetch --unshallow\`.`,
    Boolean(status) && 'Uncommitted changes are not included. To review them, run `mindmesh review` without --base.',
  ];
  return {
    change: { kind: 'commits', name: `${baseName}...${headName}`, base, head },
    title,
    body: truncateAtLine(rest.join('\n').trim(), MAX_BODY_CHARS),
    base: { ref: baseRef, sha: base },
    head: { ref: headRef, sha: head },
    baseTip,
    notes: notes.filter((note) => note !== false),
  };
}

async function resolveCommit(checkout: Checkout, name: string): Promise<string> {
  const sha = await checkout.query(['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`]);
  if (sha !== undefined && /^[0-9a-f]+$/.test(sha)) return sha;
  const fetch = checkout.isShallow
    ? 'This clone is shallow and may not contain the ref: fetch'
    : 'If the ref exists only on the remote, fetch';
  const fix = `List the branches with \`git branch --all\`. ${fetch} it first.`;
  throw new MeshError('not-found', { what: 'branch, tag or commit', id: name }, { fix });
}

/** Returns `main` for `origin/main` too, because routes use that name. Other refs are returned unchanged. */
async function findBranchName(checkout: Checkout, name: string): Promise<string> {
  const full = await checkout.query(['rev-parse', '--verify', '--quiet', '--symbolic-full-name', name]);
  return /^refs\/(?:heads|remotes\/[^/]+)\/(.+)$/.exec(full ?? '')?.[1] ?? name;
}

/** Returns `owner/name` of the remote `origin`, for routes and budgets; without one, `local/FOLDER`. */
async function findRepositoryName(checkout: Checkout): Promise<string> {
  const url = (await checkout.query(['config', 'remote.origin.url'])) ?? '';
  const name = /^[^/.].*[:/]([A-Za-z0-9][A-Za-z0-9-]*\/[\w.-]+?)(?:\.git)?\/?$/.exec(url)?.[1];
  return name ?? `local/${basename(checkout.root).replaceAll(/[^\w-]/g, '-') || 'repository'}`;
}
