/**
 * Returns the description from the product owner's comment for exactly this text, else undefined. Older nodes parse
 * these comments too.
 */
export function parseRefinedDescription(comment: string, textHash: string, code = textHash): string | undefined {
  const [, description, hash] =
    /\*\*Understood as\*\*\n\n([\s\S]*?)\n\nDevelopment begins [^\n]*`(?:\/mindmesh ok )?([0-9a-f]{12})`/.exec(
      comment,
    ) ?? [];
  return hash !== undefined && [textHash, code].some((each) => each.startsWith(hash)) ? description : undefined;
}
