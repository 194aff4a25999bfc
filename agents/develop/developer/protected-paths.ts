import { isKeyFile } from '#roles/text/secrets/key-files.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode } from '../../context/markdown/outgoing.ts';
import { isRulePath } from '../../repository/briefing/rule-paths.ts';
import type { DeveloperState } from './state.ts';

const INVALID_PATH = /(^|\/)(\.{0,2}|\.git)(\/|$)|\\/i;
const SHOWN_PATHS = 20;

/**
 * Files that give a change more effect than its diff shows: they run with the privileges of the forge or of anyone who
 * checks them out, decide who reviews, or hold secrets. Only people change them. Matching ignores case, as some file
 * systems do.
 */
const PROTECTED_PATHS: readonly (readonly [RegExp, string])[] = [
  [INVALID_PATH, 'it is not a path in the repository'],
  [/^\.github\/(workflows|actions)\//i, 'it runs with the privileges of the CI system'],
  [/(^|\/)(action|\.gitlab-ci|\.travis|azure-pipelines|bitbucket-pipelines|appveyor)\.ya?ml$/i, 'it runs in CI'],
  [/^(\.circleci|\.buildkite|\.woodpecker|\.forgejo|\.gitea|\.ci)(\/|$)/i, 'it runs in CI'],
  [/(^|\/)(Jenkinsfile|\.drone\.yml)$/i, 'it runs in CI'],
  [/(^|\/)CODEOWNERS$/i, 'it decides who must review'],
  [/^(REVIEW\.md$|\.github\/instructions(\/|$))/i, 'it sets the rules for reviews'],
  [/^\.github\/(dependabot|renovate|settings)\.[^/]+$/i, 'it configures automation on the forge'],
  [/(^|\/)(\.gitmodules|\.gitattributes|\.lfsconfig|\.mailmap)$/i, 'it changes how git behaves'],
  [/^(\.husky|\.githooks)\//i, 'it runs on the machine of anyone who commits'],
  [
    /(^|\/)(\.npmrc|\.yarnrc(\.yml)?|\.pypirc|\.netrc|pip\.conf|\.pnpmfile\.[cm]?js)$/i,
    'it decides where packages come from',
  ],
  [
    /(^|\/)(\.claude|\.cursor|\.vscode|\.devcontainer|\.idea|\.direnv)(\/|$)/i,
    'it configures the tools of anyone who opens the repository',
  ],
  [/(^|\/)(\.mcp\.json|\.envrc)$/i, 'it configures the tools of anyone who opens the repository'],
];

/**
 * Returns why agents may not write, move or remove a file; undefined if they may.
 * @param ruleFiles set for a proposal, which cannot change the rules by which it is reviewed (T13)
 */
export function findProtectionReason(path: string, ruleFiles?: readonly string[]): string | undefined {
  if (ruleFiles !== undefined && isRulePath(path, ruleFiles))
    return 'reviewers may read it as rules or settings, and a general proposed this change';
  const reason = PROTECTED_PATHS.find(([pattern]) => pattern.test(path))?.[1];
  return reason ?? (isKeyFile(path) ? 'it may contain secrets' : undefined);
}

/** Whether a person could make the change that an agent may not. */
export function isProtectedFile(path: string, ruleFiles?: readonly string[]): boolean {
  return !INVALID_PATH.test(path) && findProtectionReason(path, ruleFiles) !== undefined;
}

/** Names the protected files that the model planned or tried to change, and says why, because its own text may omit them. */
export function formatRefusedFiles(
  { refused: paths, writeObstacles, ruleFiles }: DeveloperState,
  redact: Redact,
): string {
  if (!paths?.length) return '';
  const shown = paths.slice(0, SHOWN_PATHS).map((path) => {
    const obstacle = writeObstacles?.find((each) => each.path === path)?.obstacle;
    const reason = findProtectionReason(path, ruleFiles) ?? (obstacle && `it ${obstacle}`);
    return `${renderCode(path, redact)}${reason ? ` (${reason})` : ''}`;
  });
  const more = paths.length > shown.length ? ` and ${paths.length - shown.length} more` : '';
  return `Not included: agents may not change ${shown.join(', ')}${more}. If that change is needed, a person must make it.`;
}
