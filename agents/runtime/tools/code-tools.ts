import * as z from 'zod';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { NOT_SERVED } from '../../context/tools/node-tool.ts';
import { defineTool, type Tool } from '../../context/tools/tool.ts';
import { LineSchema, OneLineSchema, PathSchema, PlaceSchema } from './files/file-tool.ts';
import { MAX_PARTS } from './files/read-diff.ts';

// The tools with which an investigation reads the repositories in `alerts.repositories`. They only validate a call: the
// node that has the forge credential executes it.

const MAX_REVISION_CHARS = 200;

/** Quoted in trusted sentences, so it has no spaces. */
export const RevisionSchema = z
  .string()
  .refine((name) => name.length <= MAX_REVISION_CHARS && /^@?\w[\w.+@/-]*$/.test(name), {
    message: 'must be a commit hash, a tag, a branch or HEAD',
  });
const range = { from: RevisionSchema, to: RevisionSchema };
const skip = z.int().min(0).max(1_000_000).optional();

const ChangesSchema = z.strictObject({ ...range, skip });
const DiffSchema = z.strictObject({
  ...range,
  path: PlaceSchema.optional(),
  part: z.int().min(1).max(MAX_PARTS).optional(),
});
const FileSchema = z.strictObject({
  commit: RevisionSchema,
  path: PathSchema,
  fromLine: LineSchema.optional(),
  toLine: LineSchema.optional(),
});
const SearchSchema = z.strictObject({
  commit: RevisionSchema,
  pattern: OneLineSchema.min(1),
  regex: z.boolean().optional(),
  path: PlaceSchema.optional(),
  skip,
});

export const CodeQuerySchema = z.discriminatedUnion('kind', [
  ChangesSchema.extend({ kind: z.literal('changes') }),
  DiffSchema.extend({ kind: z.literal('diff') }),
  FileSchema.extend({ kind: z.literal('file') }),
  SearchSchema.extend({ kind: z.literal('search') }),
]);
export type CodeQuery = z.infer<typeof CodeQuerySchema>;

export const CODE_CHANGES = defineCodeTool(
  'changes',
  'Lists the pull requests and commits between an old (from) and a new (to) commit or tag, with their files.',
  ChangesSchema,
);
export const CODE_DIFF = defineCodeTool(
  'diff',
  'Reads the diff between two commits. For one pull request, pass its from and to. path: a file, directory or glob.',
  DiffSchema,
);
export const CODE_READ = defineCodeTool('file', 'Reads lines of a file at a commit.', FileSchema);
export const CODE_GREP = defineCodeTool(
  'search',
  'Finds the lines with a text at a commit, such as a message from a log. A match lies within one line.',
  SearchSchema,
);

function defineCodeTool(kind: CodeQuery['kind'], description: string, schema: z.ZodObject): Tool {
  const named: z.ZodType<{ repository?: string }> = schema.extend({ repository: OneLineSchema.optional() });
  return defineTool({
    access: 'read',
    description,
    arguments: named,
    run: async ({ repository, ...args }, { code }: ToolContext) => {
      const outcome = (await code?.(repository, { kind, ...args })) ?? NOT_SERVED;
      // The refusal of another node does not say whether the call or the source is at fault.
      return { ...outcome, isUnreadable: 'refusal' in outcome };
    },
  });
}
