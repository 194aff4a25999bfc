import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadSettingsWithProblems } from '#agents/context/settings/repository-settings.ts';
import { filterReviewedFiles } from '#agents/context/task/reviewed-paths.ts';
import { createStepContext, pinToHead } from '#agents/context/task/step-context.ts';
import type { ToolContext } from '#agents/context/task/tool-context.ts';
import type { HandlerParts } from '#agents/handlers.ts';
import { loadGuidelines } from '#agents/repository/briefing/guidelines.ts';
import { findSkipReason } from '#agents/repository/diff/changed-files.ts';
import { describeEdit } from '#agents/repository/diff/interdiff.ts';
import packageJson from '#package.json' with { type: 'json' };
import type { ReviewRequest } from '#protocols/api/review.ts';
import { COMMIT_FILE } from '#protocols/build.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest } from '#protocols/ids.ts';
import { hasUnknownMode } from '#protocols/repositories/file-mode.ts';
import { getTrustLevel } from '#roles/policy/trust.ts';
import type { ChangedFile, Forge, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { digestTemplates } from '../../../adapters/templates/templates.ts';
import type { Config } from '../../../node/config/config.ts';
import type { Selection } from '../generals.ts';
import type { TriedFile } from '../tried-files.ts';

export interface ReviewInputs extends Selection {
  readonly request: ReviewRequest;
  readonly config: Config;
  readonly tried: readonly TriedFile[];
  readonly pull: ForgePullRequest;
  readonly event: MeshEvent;
  /** All changed files, including those that reviews exclude. */
  readonly files: readonly ChangedFile[];
  readonly signal: AbortSignal;
}

export type ReuseParts = HandlerParts & { readonly forge: Forge };

/** Of the source tree, or of the bundle. */
const ROOT = join(import.meta.dirname, '../../../..');
/** Contains a digest of the bundle's code. */
const LAUNCHER_FILE = 'mindmesh.js';
const SOURCE_FILES = ['{agents,daemon,lib,operator,protocols,roles}/**/*.ts', 'package-lock.json'];

/**
 * Returns a digest of the change and of everything that decides how it is reviewed. Commits, their messages and line
 * numbers are not part of it: a saved review has the places of its hunks. Every changed path is, so a change cannot add a
 * file that is named after its own digest.
 */
export async function computeFingerprint(
  inputs: ReviewInputs,
  parts: ReuseParts,
  build: string = digestBuild(),
): Promise<string> {
  const { request, config, tried, pull, event, files, manifests, team } = inputs;
  const { model, embeddings, effects, sandbox, node } = config;
  const mayBeFork = request.url !== undefined && pull.head.repository !== pull.repository;
  const all = {
    build,
    settings: { model, embeddings, offline: effects.offline, post: request.post, proofs: request.prove && sandbox },
    reviewers: { manifests, team, asked: event.data.asked, tried: tried.map(({ definitions }) => definitions) },
    templates: digestTemplates(node.generalsDir, () => true),
    subject: [pull.url, event.subject, getTrustLevel(event)],
    guidance: await loadGuidance(inputs, parts),
    change: files.map(describeEdit),
    // A fork's unread files pass only with the content that was judged or accepted.
    unread: mayBeFork && files.map(({ patch, blobId }) => patch === undefined && (blobId ?? pull.head.sha)),
    // Another commit may have other modes.
    head: files.some(hasUnknownMode) && pull.head.sha,
  };
  return computeDigest([JSON.stringify(all)]);
}

/** Returns what a reviewer of the change may reach. */
export function createToolContext({ pull, event, manifests, signal }: ReviewInputs, parts: ReuseParts): ToolContext {
  const general = { name: manifests[0]?.name ?? '', specialisations: [], concurrency: 1, capacity: 1 };
  const step = createStepContext({ general, event, signal }, parts);
  return pinToHead(step, { head: pull.head.sha, base: pull.base }).toolContext;
}

/** Returns the paths that are read, with the settings and the guidelines that the repository has for them. */
async function loadGuidance(inputs: ReviewInputs, parts: ReuseParts) {
  const byPaths = new Map<string, unknown>();
  // A general may name files that the others skip.
  for (const manifest of inputs.manifests) {
    const toolContext = createToolContext({ ...inputs, manifests: [manifest] }, parts);
    const read = (await filterReviewedFiles(inputs.files, toolContext)).filter(
      (file) => findSkipReason(file) === undefined,
    );
    const paths = read.flatMap(({ path, previousPath }) => [path, previousPath ?? []].flat());
    const key = JSON.stringify(paths);
    if (byPaths.has(key)) continue;
    const settings = await loadSettingsWithProblems(toolContext);
    const { forge } = toolContext;
    byPaths.set(key, [settings, forge && (await loadGuidelines(paths, toolContext, forge, 'reviewer'))]);
  }
  return [...byPaths];
}

function digestBuild(): string {
  const isBundle = existsSync(join(ROOT, LAUNCHER_FILE));
  const files = globSync(isBundle ? [COMMIT_FILE, LAUNCHER_FILE] : SOURCE_FILES, { cwd: ROOT }).sort();
  return computeDigest([packageJson.version, ...files.map((file) => readFileSync(join(ROOT, file), 'utf8'))]);
}
