import type { MeshEvent } from '#protocols/events/event.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { Customisation, Templates } from '#roles/ports/templates.ts';
import { LANGUAGE_NAMES } from '#roles/text/diff/language.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import { buildPromptFacts } from '../../context/prompts/customised.ts';
import { buildPromptContext } from '../../context/prompts/prompt.ts';
import type { EventTopic } from '../../context/prompts/subject.ts';
import { renderLanguageHint } from '../../repository/briefing/language-hints.ts';
import { buildEvalEvent } from './cases.ts';

/** One event for each topic that prompts distinguish. */
const EVENTS: Readonly<Record<EventTopic, MeshEvent>> = {
  change: buildEvalEvent({ kind: 'pr_created', data: { pullRequest: {} } }, 1),
  push: buildEvalEvent({ kind: 'commit_graph', data: { push: {} } }, 2),
  issue: buildEvalEvent({ kind: 'issue_opened', data: { issue: {} } }, 3),
  run: buildEvalEvent({ kind: 'check_completed', data: { check: {} } }, 4),
  release: buildEvalEvent({ kind: 'release_published', data: { release: {} } }, 5),
  alert: buildEvalEvent({ kind: 'security_alert', severity: 'high', data: { alert: {} } }, 6),
  other: buildEvalEvent({ kind: 'other' }, 7),
};

/**
 * Additional variables of the two generals with their own workflow, beside `general`, `node`, `event`, `about`, `tools`
 * and `manifest`.
 */
export const WORKFLOW_VARIABLES: Readonly<Record<string, readonly string[]>> = {
  'developer-general': [
    'languages',
    'tests',
    'conventions',
    'issue',
    'said',
    'code',
    'review',
    'plan',
    'feedback',
    'task',
  ],
  'product-owner-general': ['issue', 'leftOut', 'asked', 'draft', 'status', 'codeTools', 'maxParts', 'proposed'],
};

/** Templates that a general's module can replace. */
const HOOK_BY_TEMPLATE: Readonly<Record<string, keyof Customisation>> = {
  context: 'getDomainContext',
  prompt: 'customizePrompt',
};

type TemplateContext = Readonly<Record<string, unknown>>;

interface GeneralTemplates {
  readonly manifest: Manifest;
  /** Names of the general's templates, such as `generals/billing-general/context`. */
  readonly names: readonly string[];
  readonly own: Customisation | undefined;
}

/**
 * Renders each template of a general once for each topic, so that an unknown variable fails at startup instead of in a
 * dead letter.
 * @throws MeshError `template-failed`
 */
export function tryTemplates({ manifest, names, own }: GeneralTemplates, templates: Templates): void {
  const { usual, special } = buildSampleContexts(manifest);
  for (const name of names) {
    const part = name.slice(name.lastIndexOf('/') + 1);
    const hook = HOOK_BY_TEMPLATE[part];
    if (hook !== undefined && own?.[hook] !== undefined) continue;
    const render = (contexts: readonly TemplateContext[]) => {
      for (const context of contexts) templates.render(name, part === 'prompt' ? { ...context, base: '' } : context);
    };
    if (part === 'system' || part === 'user') render(usual);
    else if (hook === undefined) render(special);
    else if (special.length === 0 || !succeeds(() => render(special))) render(usual);
  }
}

/** @throws MeshError `template-failed` */
export function tryLanguageHints(templates: Templates): void {
  for (const language of LANGUAGE_NAMES) renderLanguageHint(language, templates);
}

function buildSampleContexts(manifest: Manifest): {
  readonly usual: readonly TemplateContext[];
  readonly special: readonly TemplateContext[];
} {
  const { name, specialisations, tools } = manifest;
  const general = { name, specialisations, concurrency: 1, capacity: 1 };
  const self = { org: 'acme', cluster: 'local' };
  const usual = Object.values(EVENTS).map((event) =>
    buildPromptContext(general, event, { self, manifest, tools, redact: maskSecrets }),
  );
  const variables = WORKFLOW_VARIABLES[name];
  if (variables === undefined) return { usual, special: [] };
  const common = { ...buildPromptFacts({ general, event: EVENTS.issue }, manifest, self), manifest };
  const fillWith = (text: string) => ({
    ...common,
    ...Object.fromEntries(variables.map((each) => [each, text])),
    conventions: [text],
  });
  return { usual, special: [fillWith('text'), fillWith('')] };
}

function succeeds(run: () => void): boolean {
  try {
    run();
    return true;
  } catch {
    return false;
  }
}
