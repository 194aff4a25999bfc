import type { MeshEvent } from '../../../protocols/event.ts';
import type { Manifest } from '../../../protocols/manifest.ts';
import type { Customisation, Templates } from '../../ports/templates.ts';
import { promptFacts } from '../prompts/customised.ts';
import { promptContext } from '../prompts/prompt.ts';
import type { About } from '../prompts/subject.ts';
import { eventOf } from './cases.ts';

/** One event for each topic that prompts distinguish. */
const EVENTS: Readonly<Record<About, MeshEvent>> = {
  change: eventOf({ kind: 'pr_created', data: { pullRequest: {} } }, 1),
  push: eventOf({ kind: 'commit_graph', data: { push: {} } }, 2),
  issue: eventOf({ kind: 'issue_opened', data: { issue: {} } }, 3),
  run: eventOf({ kind: 'check_completed', data: { check: {} } }, 4),
  release: eventOf({ kind: 'release_published', data: { release: {} } }, 5),
  alert: eventOf({ kind: 'security_alert', severity: 'high', data: { alert: {} } }, 6),
  other: eventOf({ kind: 'other' }, 7),
};

/**
 * Additional variables of the two generals with their own workflow, beside `general`, `node`, `event`, `about`, `tools`
 * and `manifest`.
 */
export const OWN_NAMES: Readonly<Record<string, readonly string[]>> = {
  'developer-general': [
    'languages',
    'tests',
    'conventions',
    'words',
    'issue',
    'said',
    'code',
    'review',
    'plan',
    'feedback',
    'task',
  ],
  'product-owner-general': ['issue', 'leftOut', 'asked', 'status', 'words'],
};

/** Templates that a general's module can replace. */
const BY_MODULE: Readonly<Record<string, keyof Customisation>> = {
  context: 'getDomainContext',
  prompt: 'customizePrompt',
};

type Context = Readonly<Record<string, unknown>>;

interface Tried {
  readonly manifest: Manifest;
  /** Names of the general's templates, such as `generals/billing-general/context`. */
  readonly names: readonly string[];
  readonly own: Customisation | undefined;
}

/**
 * Renders each template of a general once for each topic, so that an unknown variable shows at the start instead of in
 * a dead letter.
 * @throws MeshError `template-failed`
 */
export function tryTemplates({ manifest, names, own }: Tried, templates: Templates): void {
  const { usual, special } = contextsOf(manifest);
  for (const name of names) {
    const part = name.slice(name.lastIndexOf('/') + 1);
    const replacing = BY_MODULE[part];
    if (replacing !== undefined && own?.[replacing] !== undefined) continue;
    const render = (contexts: readonly Context[]) => {
      for (const context of contexts) templates.render(name, part === 'prompt' ? { ...context, base: '' } : context);
    };
    if (part === 'system' || part === 'user') render(usual);
    else if (replacing === undefined) render(special);
    else if (special.length === 0 || !succeeds(() => render(special))) render(usual);
  }
}

function contextsOf(manifest: Manifest): { readonly usual: readonly Context[]; readonly special: readonly Context[] } {
  const { name, specialisations, tools } = manifest;
  const general = { name, specialisations, concurrency: 1, capacity: 1 };
  const self = { org: 'acme', cluster: 'local' };
  const usual = Object.values(EVENTS).map((event) => promptContext(general, event, { self, manifest, tools }));
  const own = OWN_NAMES[name];
  if (own === undefined) return { usual, special: [] };
  const common = { ...promptFacts({ general, event: EVENTS.issue }, manifest, self), manifest };
  const filledWith = (text: string) => ({
    ...common,
    ...Object.fromEntries(own.map((each) => [each, text])),
    conventions: [text],
  });
  return { usual, special: [filledWith('text'), filledWith('')] };
}

function succeeds(run: () => void): boolean {
  try {
    run();
    return true;
  } catch {
    return false;
  }
}
