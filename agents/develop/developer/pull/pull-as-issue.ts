import { issueTextHash } from '#roles/policy/text-hash.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { DeveloperState } from '../state.ts';

const MAX_DESCRIPTION_CHARS = 8_000;

/** Presents a pull request in place of an issue. @param origin a sentence that says whose it is */
export function presentPullAsIssue(pull: ForgePullRequest, origin: string): DeveloperState['issue'] {
  const { number, title } = pull;
  const description = pull.body.slice(0, MAX_DESCRIPTION_CHARS).toWellFormed();
  const body = `${origin} Change only what the review asks for. The beginning of its description:\n\n${description}`;
  return { number, title, body, textHash: issueTextHash({ title, body }) };
}
