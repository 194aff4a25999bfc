import { readFile } from 'node:fs/promises';
import * as z from 'zod';
import { TokenRoleSchema } from '#protocols/api/access.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import { writeFileAtomic } from '../../../node/config/write-file.ts';

const TokenRowSchema = z.object({
  name: z.string(),
  role: TokenRoleSchema,
  /** Hex. */
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  /** Wall-clock milliseconds. */
  createdAt: z.int(),
  expiresAt: z.int().optional(),
  /** Day in UTC. */
  lastUsed: z.string().optional(),
});
/** A token as the file stores it. */
export type TokenRow = z.infer<typeof TokenRowSchema>;

const TokenFileSchema = z.object({
  tokens: z.array(TokenRowSchema),
  /** Tokens of the role `applier`, which the file stores apart from the others. */
  appliers: z.array(TokenRowSchema).default([]),
});

/** Returns no rows if there is no file. @throws MeshError `file-unusable` */
export async function readTokenFile(file: string): Promise<readonly TokenRow[]> {
  try {
    const { tokens, appliers } = TokenFileSchema.parse(JSON.parse(await readFile(file, 'utf8')));
    return [...tokens, ...appliers];
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    const problem = error instanceof z.ZodError ? describeZodError(error) : errorMessage(error);
    const fix = 'Restore the file, or delete it, which revokes all named tokens of this node.';
    throw new MeshError('file-unusable', { file, problem }, { cause: error, fix });
  }
}

/**
 * Replaces the file atomically and syncs its directory: a revoked token must not return after a power cut.
 * @throws MeshError `file-unusable`
 */
export async function writeTokenFile(file: string, rows: readonly TokenRow[]): Promise<void> {
  const { tokens = [], appliers } = Object.groupBy(rows, ({ role }) => (role === 'applier' ? 'appliers' : 'tokens'));
  await writeFileAtomic(file, `${JSON.stringify({ tokens, appliers }, undefined, 2)}\n`);
}
