const READY_COMMENT =
  /\*\*Understood as\*\*\n\n(?<description>[\s\S]*?)\n\nDevelopment begins [^\n]*`(?:\/mindmesh ok )?(?<code>[0-9a-f]{12})`/;

/** compat: 0.2.0 posts the product owner's description without markers. */
export function parseLegacyReadyComment(comment: string): { description: string; code: string } | undefined {
  const { description, code } = READY_COMMENT.exec(comment)?.groups ?? {};
  return description === undefined || code === undefined ? undefined : { description, code };
}

const QUESTIONS_COMMENT = /^### .*\n\n.*\n\n((?:\d{1,2}\. .*\n)+)\nAnswer in a comment, or edit the issue\./;
const GIVE_UP_COMMENT = /^### .*\n\n(There is no pull request: [\s\S]*)\n\n<!-- mindmesh:/;

/** compat: 0.2.0 posts the questions of the product owner and the developer without markers. */
export function parseLegacyQuestion(comment: string): string | undefined {
  return (QUESTIONS_COMMENT.exec(comment) ?? GIVE_UP_COMMENT.exec(comment))?.[1]?.trim();
}
