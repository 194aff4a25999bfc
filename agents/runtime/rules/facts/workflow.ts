import * as z from 'zod';
import { parseSettings, type SettingsDocument } from '#protocols/settings/document.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import type { ChangeUnderReview } from './change.ts';

const WORKFLOW_PATH = /^\.(?:github|gitea|forgejo)\/workflows\/[^/]+\.ya?ml$/;

const TextSchema = z.string().catch('');
const ScopesSchema = z
  .union([z.string(), z.record(z.string(), z.string())])
  .optional()
  .catch(undefined);
const StepSchema = z
  .object({
    uses: TextSchema,
    run: TextSchema,
    if: z.coerce.string().catch(''),
    with: z.record(z.string(), z.unknown()).catch({}),
  })
  .catch({ uses: '', run: '', if: '', with: {} });
const ImageSchema = z.union([z.string(), z.object({ image: TextSchema }).transform(({ image }) => image)]).catch('');
const JobSchema = z
  .object({
    uses: TextSchema,
    if: z.coerce.string().catch(''),
    permissions: ScopesSchema,
    steps: z.array(StepSchema).catch([]),
    container: ImageSchema,
    services: z.record(z.string(), ImageSchema).catch({}),
  })
  .catch({ uses: '', if: '', permissions: undefined, steps: [], container: '', services: {} });
/**
 * Fields of other forms are ignored. https://docs.github.com/actions/reference/workflows-and-actions/workflow-syntax
 */
const WorkflowSchema = z.object({
  on: z.union([
    z.string().transform((event) => [event]),
    z.array(z.string()),
    z.record(z.string(), z.unknown()).transform((events) => Object.keys(events)),
  ]),
  permissions: ScopesSchema,
  jobs: z.record(z.string(), JobSchema).catch({}),
});

export type WorkflowStep = z.infer<typeof StepSchema>;

export interface ActionsWorkflow extends z.infer<typeof WorkflowSchema> {
  readonly path: string;
  readonly text: string;
  /** Returns the line of a part of the workflow. */
  readonly lineOf: SettingsDocument['lineOf'];
}

export function isWorkflow({ path, status }: ChangedFile): boolean {
  return WORKFLOW_PATH.test(path) && status !== 'removed';
}

/** Returns a workflow after the change; undefined if it cannot be read. */
export function parseWorkflow({ path }: ChangedFile, { texts }: ChangeUnderReview): ActionsWorkflow | undefined {
  const text = texts.get(path);
  if (text === undefined) return undefined;
  const { value, problems, lineOf } = parseSettings(text, path, z.unknown());
  const parsed = WorkflowSchema.safeParse(value);
  return problems.length === 0 && parsed.success ? { ...parsed.data, path, text, lineOf } : undefined;
}
