import { existsSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fenceCode } from '#agents/context/markdown/outgoing.ts';
import { truncateAtLine } from '#agents/repository/briefing/document.ts';
import type { ReviewRequest } from '#protocols/api/review.ts';
import { MeshError } from '#protocols/errors.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { GitDirectories } from '../../../adapters/git/reader/git-directories.ts';
import { LocalDirectory } from '../../../adapters/git/reader/local-directory.ts';
import type { Config } from '../../../node/config/config.ts';
import { withCache } from '../cached-forge.ts';
import type { ReviewTarget, TargetParts } from '../target.ts';
import { Checkout } from './checkout.ts';
import { CheckoutForge } from './checkout-forge.ts';
import { exposeMarkers, listUnmerged, listUnresolved, rejectConflicts } from './conflicts.ts';
import { describeStaleBase, findMergeBase } from './merge-base.ts';
import { replayOperation } from './operation.ts';
import { loadLocalExclusions } from './settings.ts';
import { commitEmptyTree, commitIndex, commitWorkingTree, listDifferences } from './snapshot.ts';

export interface CheckoutRequest extends ReviewRequest {
  /** Is used in place of `.mindmesh.yaml` of the base branch. No commit contains it, so no model can read it. */
  readonly settingsText?: string;
}

interface CheckoutChange extends Pick<ForgePullRequest, 'base' | 'head' | 'title' | 'body'> {
  readonly change: Omit<ReviewTarget['change'], 'repository'>;
  readonly baseTip: string;
  readonly isUnknown?: boolean;
  readonly warning?: string;
  readonly notes: readonly string[];
}

/** The messages of the newest commits, up to this many, serve as the pull request description. */
const MAX_MESSAGES = 30;
const MAX_BODY_CHARS = 8_000;
const MAX_NAMED_FILES = 20;

/** @throws MeshError `not-found` for an unknown commit, `usage`, `git-failed` */
export async function openCheckoutTarget(
  { cwd, staged = false, base, head = 'HEAD', settingsText }: CheckoutRequest,
  parts: TargetParts,
): Promise<ReviewTarget> {
  const checkout = await Checkout.open({ ...parts, cwd });
  const [{ repository, siteUrl }, { change, baseTip, isUnknown, warning, notes, ...fields }] = await Promise.all([
    findOrigin(checkout),
    base === undefined ? readUncommitted(checkout, staged, parts.config.node) : readCommits(checkout, base, head),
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
  const exclusions = await loadLocalExclusions(checkout, { baseTip, base: pull.base.sha, head: pull.head.sha });
  const forge = new CheckoutForge(checkout, pull, baseTip, settingsText);
  const scratch = new LocalDirectory({ gitDir: checkout.scratch.gitDir });
  // The scratch repository has the commits, but no branches.
  const directories: GitDirectories = {
    use: async (request, signal, work) =>
      scratch.use({ ...request, ref: await forge.tip({ branch: request.ref }) }, signal, work),
  };
  const { root, gitDir } = checkout;
  const source = { siteUrl, checkout: { root, gitDir, objectsDir: join(checkout.scratch.gitDir, 'objects') } };
  return {
    change: { ...change, repository },
    pull,
    forge: withCache(forge),
    directories,
    source,
    isUnknown,
    warnings: warning === undefined ? [] : [warning],
    exclusions,
    notes,
  };
}

async function readUncommitted(
  checkout: Checkout,
  isStaged: boolean,
  { dataDir, keyFile }: Config['node'],
): Promise<CheckoutChange> {
  const unmerged = await listUnmerged(checkout);
  if (isStaged) rejectConflicts(unmerged);
  const last = await checkout.findCommit('HEAD');
  const baseTip = last ?? (await commitEmptyTree(checkout));
  const operation = await replayOperation(checkout, baseTip);
  const base = operation?.result ?? baseTip;
  // A node that runs in this directory stores its keys there.
  const privateDir = existsSync(keyFile) && existsSync(dataDir) ? realpathSync(dataDir) : undefined;
  const { sha, skipped, submodules } = await (isStaged
    ? commitIndex(checkout, base)
    : commitWorkingTree(checkout, base, privateDir));
  const changed = await listDifferences(checkout, ['diff-tree', base, sha]);
  rejectConflicts(await listUnresolved(checkout, unmerged, sha, changed.paths));
  const range = await exposeMarkers(checkout, { base, head: sha }, baseTip, changed.paths);
  const notes = [
    operation &&
      `A ${operation.name} is in progress. Only conflict resolutions and other edits are reviewed, not the changes that git applied.`,
    isStaged && changed.paths.length === 0 && 'To review unstaged changes, run `mindmesh review` without --staged.',
    formatSkipped('untracked paths that are larger than 8 MiB, nested repositories or node data', skipped?.data),
    formatSkipped(
      'untracked files that usually contain secrets',
      skipped?.secrets,
      'To review one, stage it with `git add`.',
    ),
    formatSkipped('installed packages', skipped?.packages, 'Add them to .gitignore.'),
    formatSkipped('paths without read permission', skipped?.unreadable),
    formatSubmodules([...submodules, ...changed.submodules]),
  ];
  return {
    change: { kind: 'uncommitted', name: isStaged ? 'staged changes' : 'uncommitted changes', base: last },
    title: isStaged ? 'Staged changes' : 'Uncommitted changes',
    body: operation
      ? `A ${operation.name} is in progress. The old side of the diff is git's automatic result, with conflict markers where it failed. The new side is the author's resolution.`
      : '',
    base: { ref: await findBranchName(checkout, 'HEAD'), sha: range.base },
    head: { ref: 'working-tree', sha: range.head },
    baseTip,
    notes: notes.filter((note) => typeof note === 'string'),
  };
}

function formatSkipped(what: string, paths: readonly string[] = [], fix = ''): string | undefined {
  if (paths.length === 0) return undefined;
  const more = paths.length > MAX_NAMED_FILES ? [`and ${paths.length - MAX_NAMED_FILES} more`] : [];
  return `Skipped ${what}: ${[...paths.slice(0, MAX_NAMED_FILES), ...more].join(', ')}. ${fix}`.trimEnd();
}

function formatSubmodules(paths: readonly string[]): string | undefined {
  return formatSkipped('changes inside submodules', [...new Set(paths)], 'Run `mindmesh review` in each of them.');
}

async function readCommits(checkout: Checkout, baseName: string, headName: string): Promise<CheckoutChange> {
  const baseTip = await resolveCommit(checkout, baseName);
  const head = await resolveCommit(checkout, headName);
  const [mergeBase, baseRef, headRef, log, status, staleBase] = await Promise.all([
    findMergeBase(checkout, baseTip, head),
    findBranchName(checkout, baseName),
    findBranchName(checkout, headName),
    checkout.run(['rev-list', '--no-merges', `--max-count=${MAX_MESSAGES}`, '--format=%B%x00', head, `^${baseTip}`]),
    headName === 'HEAD' ? checkout.query(['status', '--porcelain', '--untracked-files=no']) : undefined,
    describeStaleBase(checkout, baseName, baseTip, head),
  ]);
  if (mergeBase === undefined && !checkout.isShallow) {
    const problem = `${baseName} and ${headName} have no common ancestor`;
    throw new MeshError('usage', { problem }, { fix: 'Set --base to the branch that the change started from.' });
  }
  // A comparison of the two tips would blame the branch for undoing every newer commit of the base.
  const base = mergeBase ?? head;
  const messages = log
    .split('\0')
    .slice(0, -1)
    .map((entry) => entry.replace(/^\s*commit \w+\n/, '').trim())
    .toReversed();
  const [title = headRef, ...rest] = messages.join('\n\n').split('\n');
  const text = truncateAtLine(rest.join('\n').trim(), MAX_BODY_CHARS);
  const notes = [
    mergeBase === undefined &&
      `This shallow clone does not contain the merge base of ${headName} and ${baseName}, so the changes of the branch are unknown. Run \`git fetch --unshallow\`, or clone with the full history.`,
    staleBase,
    formatSubmodules((await listDifferences(checkout, ['diff-tree', base, head])).submodules),
    Boolean(status) &&
      'Uncommitted changes are not included. To review them, run `mindmesh review` without --base or --pre-commit.',
  ];
  return {
    change: { kind: 'commits', name: `${baseName}...${headName}`, base: mergeBase, head },
    title,
    // Commit messages are plain text. Read as Markdown, `List<Order>` would lose what looks like a tag.
    body: text && fenceCode(`${text}\n`, ''),
    base: { ref: baseRef, sha: base },
    head: { ref: headRef, sha: head },
    baseTip,
    isUnknown: mergeBase === undefined,
    warning: staleBase,
    notes: notes.filter((note) => typeof note === 'string'),
  };
}

async function resolveCommit(checkout: Checkout, name: string): Promise<string> {
  const sha = await checkout.findCommit(name);
  if (sha !== undefined) return sha;
  const fetch = checkout.isShallow
    ? 'This clone is shallow. Run `git fetch --unshallow origin "+refs/heads/*:refs/remotes/origin/*"`, and name a branch as origin/BRANCH. In CI, set `fetch-depth: 0` (GitHub Actions) or `GIT_DEPTH: 0` (GitLab).'
    : 'List the branches with `git branch --all`. If the ref exists only on the remote, fetch it first.';
  const fix =
    (await checkout.findCommit(`refs/remotes/origin/${name}`)) === undefined
      ? fetch
      : `This clone has no local branch of that name. Use origin/${name}.`;
  throw new MeshError('not-found', { what: 'branch, tag or commit', id: name }, { fix });
}

/** Returns `main` for `origin/main` too, because routes use that name. Other refs are returned unchanged. */
async function findBranchName(checkout: Checkout, name: string): Promise<string> {
  const full = await checkout.query(['rev-parse', '--verify', '--quiet', '--symbolic-full-name', name]);
  return /^refs\/(?:heads|remotes\/[^/]+)\/(.+)$/.exec(full ?? '')?.[1] ?? name;
}

/** Returns `owner/name` of the remote `origin`, for routes and budgets; without one, `local/DIRECTORY`. */
export async function findOrigin(
  checkout: Checkout,
): Promise<{ readonly repository: string; readonly siteUrl?: string }> {
  const url = (await checkout.query(['config', 'remote.origin.url'])) ?? '';
  const name = /^[^/.].*[:/]([A-Za-z0-9][A-Za-z0-9-]*\/[\w.-]+?)(?:\.git)?\/?$/.exec(url)?.[1];
  const host = URL.parse(url)?.hostname || /^(?:[^@/]+@)?([\w.-]+):(?!\/\/)/.exec(url)?.[1];
  const directory = basename(checkout.root)
    .replaceAll(/[^\w-]/g, '-')
    .replace(/^-+/, '');
  return { repository: name ?? `local/${directory || 'repository'}`, siteUrl: host && `https://${host}` };
}
