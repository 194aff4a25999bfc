const READY_COMMENT =
  /\*\*Understood as\*\*\n\n(?<description>[\s\S]*?)\n\nDevelopment begins [^\n]*`(?:\/mindmesh ok )?(?<code>[0-9a-f]{12})`/;

/** compat: 17d5b54b posts the product owner's description without markers. */
export function parseLegacyReadyComment(comment: string): { description: string; code: string } | undefined {
  const { description, code } = READY_COMMENT.exec(comment)?.groups ?? {};
  return description === undefined || code === undefined ? undefined : { description, code };
}
