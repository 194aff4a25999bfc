import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import type { ChangeUnderReview, FactRule, LineFinding, NewLines } from './change.ts';
import { isWorkflow, parseWorkflow } from './workflow.ts';

/** Finds actions and images whose code can change without a commit in this repository. */
export const findUnpinnedFacts: FactRule = (change, lines) =>
  change.files.flatMap((file) => {
    if (isWorkflow(file)) return findUnpinnedActions(file, change, lines);
    return isImageFile(file) ? findUnpinnedBaseImages(file, lines) : [];
  });

/** `owner/name/path@ref`, but no action in the repository itself. */
const ACTION = /^([\w.-]+\/[\w.-]+)(?:\/[\w./-]+)?@(\S+)$/;
const COMMIT = /^[0-9a-f]{40}$/;
const BRANCH = /^(?:main|master|develop|trunk|latest)$/;
/** Actions by GitHub, which is already trusted with everything. */
const GITHUB_OWNED = /^(?:actions|github)\//;

function findUnpinnedActions(file: ChangedFile, change: ChangeUnderReview, lines: NewLines): LineFinding[] {
  const workflow = parseWorkflow(file, change);
  if (workflow === undefined) return [];
  const used = Object.entries(workflow.jobs).flatMap(([name, job]) => [
    { uses: job.uses, path: ['jobs', name, 'uses'] },
    ...job.steps.map(({ uses }, at) => ({ uses, path: ['jobs', name, 'steps', at, 'uses'] })),
  ]);
  const found = new Map<string, LineFinding>();
  for (const { uses, path } of used) {
    const [, action = '', ref = ''] = ACTION.exec(uses) ?? [];
    const line = workflow.lineOf(path);
    if (action === '' || COMMIT.test(ref) || GITHUB_OWNED.test(action) || found.has(action)) continue;
    const wasUsed = lines.hasRemovedLine(new RegExp(`\\buses:\\s*["']?${RegExp.escape(action)}[/@]`));
    if (wasUsed || !lines.of(file).some((each) => each.line === line)) continue;
    found.set(action, {
      severity: 'low',
      title: `\`${action}\` is not pinned to a commit`,
      detail: `\`${ref}\` is a ${BRANCH.test(ref) ? 'branch' : 'tag'}, which its owner can move to different code. Pin the action to a full commit SHA.`,
      where: file.path,
      line,
    });
  }
  return [...found.values()];
}

function isImageFile({ path, status }: ChangedFile): boolean {
  return status !== 'removed' && /(^|\/)(?:[\w.-]+\.)?(?:Dockerfile|Containerfile)(?:\.[\w.-]+)?$/i.test(path);
}

const FROM = /^\s*FROM\s+(?:--platform=\S+\s+)?([^\s$]+)(?:\s+AS\s+(\S+))?\s*$/i;

/** https://docs.docker.com/reference/dockerfile/#from */
function findUnpinnedBaseImages(file: ChangedFile, lines: NewLines): LineFinding[] {
  const patchLines = (file.patch ?? '').split('\n').map((line) => line.slice(1));
  const stages = new Set(patchLines.flatMap((line) => FROM.exec(line)?.[2]?.toLowerCase() ?? []));
  return lines.of(file).flatMap(({ text, line }): LineFinding[] => {
    const [, image = ''] = FROM.exec(text) ?? [];
    const isStage = stages.has(image.toLowerCase()) || (file.status !== 'added' && /^[\w-]+$/.test(image));
    if (image === '' || image === 'scratch' || image.includes('@') || isStage) return [];
    if (/:(?!latest$)[^/]+$/.test(image)) return [];
    const detail = 'The `latest` tag can change between builds. Pin a version tag or a digest.';
    return [
      { severity: 'low', title: `Base image \`${image}\` is not pinned to a version`, detail, where: file.path, line },
    ];
  });
}
