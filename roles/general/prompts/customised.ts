import { MeshError, messageOf } from '../../../protocols/errors.ts';
import type { Manifest } from '../../../protocols/manifest.ts';
import type { NodeCard } from '../../../protocols/presence.ts';
import type { Customisation, PromptFacts, Templates } from '../../ports/templates.ts';
import type { TaskContext } from '../workflow/workflow.ts';
import { aboutsOf } from './subject.ts';

export interface CustomisedOptions {
  /** Folder of the general among the templates. */
  readonly folder: string;
  readonly facts: PromptFacts;
  /** Variables of its templates. */
  readonly context: Readonly<Record<string, unknown>>;
}

/** Returns what custom templates and modules see of work that calls no tools (docs/generals.md). */
export function promptFacts(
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
    about: aboutsOf(event),
    tools: '',
  };
}

/**
 * Applies an org's customisations to a general's prompt. `getDomainContext()` (context.hbs, or the module) is appended,
 * then `customizePrompt(base)` (prompt.hbs, or the module) may replace the whole. A module takes precedence over a
 * file.
 * @throws MeshError `template-failed`, `general-invalid`
 */
export async function customised(
  base: string,
  { folder, facts, context }: CustomisedOptions,
  { templates, own }: { readonly templates: Templates; readonly own?: Customisation | undefined },
): Promise<string> {
  const fromFile = (name: string, more: object) =>
    templates.has?.(`${folder}/${name}`) === true
      ? templates.render(`${folder}/${name}`, { ...context, ...more })
      : undefined;
  const domain = own?.getDomainContext
    ? await asText(folder, 'getDomainContext', () => own.getDomainContext?.(facts))
    : fromFile('context', {});
  const whole = domain === undefined || domain.trim() === '' ? base : `${base.trimEnd()}\n\n${domain.trim()}\n`;
  if (own?.customizePrompt) return asText(folder, 'customizePrompt', () => own.customizePrompt?.(whole, facts));
  return fromFile('prompt', { base: whole }) ?? whole;
}

/** Runs an org's own code. An error, or a result that is not text, names that code. */
async function asText(folder: string, name: string, make: () => unknown): Promise<string> {
  let text: unknown;
  try {
    text = await make();
  } catch (error) {
    throw invalid(folder, `${name} threw ${messageOf(error)}`, error);
  }
  if (typeof text !== 'string') throw invalid(folder, `${name} returned no text`);
  return text;
}

function invalid(folder: string, problem: string, cause?: unknown): MeshError {
  return new MeshError('general-invalid', { file: `${folder}/general.mjs`, problem }, { cause });
}
