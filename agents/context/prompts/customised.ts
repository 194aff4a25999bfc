import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import type { Customisation, PromptFacts, Templates } from '#roles/ports/templates.ts';
import { toTopicFlags } from './subject.ts';

export interface CustomisePromptOptions {
  /** The general's directory in the templates. */
  readonly folder: string;
  readonly facts: PromptFacts;
  /** Variables of its templates. */
  readonly context: Readonly<Record<string, unknown>>;
}

/** Returns what custom templates and modules see of work that calls no tools (docs/generals.md). */
export function buildPromptFacts(
  { general, event }: Pick<TaskContext, 'general' | 'event'>,
  { title }: Pick<Manifest, 'title'>,
  { org, cluster }: Pick<NodeCard, 'org' | 'cluster'>,
): PromptFacts & { readonly about: Readonly<Record<string, boolean>>; readonly tools: string } {
  const { kind, severity = '', actortype, authorassociation, hops, repository } = event;
  return {
    general: { name: general.name, title, specialisations: general.specialisations.join(', ') },
    node: { org, cluster },
    repository,
    event: { kind, severity, actortype, authorassociation, hops },
    about: toTopicFlags(event),
    tools: '',
  };
}

/**
 * Applies an org's customisations to a general's prompt. Its instructions and `getDomainContext()` (context.hbs, or the
 * module) are appended, then `customizePrompt(base)` (prompt.hbs, or the module) may replace the result. A module takes
 * precedence over a file.
 * @throws MeshError `template-failed`, `general-invalid`
 */
export async function applyCustomisations(
  base: string,
  { folder, facts, context }: CustomisePromptOptions,
  { templates, own }: { readonly templates: Templates; readonly own?: Customisation },
): Promise<string> {
  const renderFile = (name: string, more: object) =>
    templates.has?.(`${folder}/${name}`) === true
      ? templates.render(`${folder}/${name}`, { ...context, ...more })
      : undefined;
  const domain = own?.getDomainContext
    ? await runHook(folder, 'getDomainContext', () => own.getDomainContext?.(facts))
    : renderFile('context', {});
  const prompt = appendText(withInstructions(base, own), domain);
  if (own?.customizePrompt) return runHook(folder, 'customizePrompt', () => own.customizePrompt?.(prompt, facts));
  return renderFile('prompt', { base: prompt }) ?? prompt;
}

/** Appends the instructions of a general's Markdown file, if it has one. */
export function withInstructions(prompt: string, own: Customisation | undefined): string {
  return appendText(prompt, own?.instructions && `Instructions from your organisation\n${own.instructions}`);
}

function appendText(prompt: string, text = ''): string {
  return text.trim() === '' ? prompt : `${prompt.trimEnd()}\n\n${text.trim()}\n`;
}

/** Runs a hook of an org's module. If it throws or returns no text, the error names the hook. */
async function runHook(folder: string, name: string, hook: () => unknown): Promise<string> {
  let text: unknown;
  try {
    text = await hook();
  } catch (error) {
    throw createInvalidError(folder, `${name} threw ${errorMessage(error)}`, error);
  }
  if (typeof text !== 'string') throw createInvalidError(folder, `${name} did not return a string`);
  return text;
}

function createInvalidError(folder: string, problem: string, cause?: unknown): MeshError {
  return new MeshError('general-invalid', { file: `${folder}/general.mjs`, problem }, { cause });
}
