import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { renderCustomPrompts } from '../../../agents/context/prompts/prompt.ts';
import { EvalSetSchema } from '../../../agents/runtime/eval/cases.ts';
import { WORKFLOW_VARIABLES } from '../../../agents/runtime/eval/try-templates.ts';
import { GENERALS } from '../../../protocols/generals.ts';
import { ManifestSchema } from '../../../protocols/manifest.ts';
import type { PromptFacts } from '../../../roles/ports/templates.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { cardOf } from '../../fakes/cards.ts';
import { pullRequestEvent } from '../../fakes/events.ts';
import type { Area } from '../area.ts';
import { shapeOfSchema } from '../shape.ts';
import { shapeOfValue } from '../value-shape.ts';

/** The contents of a custom general's folder, and what its templates and its module receive. */
export async function generalsArea(): Promise<Area> {
  return {
    input: { 'manifest.json': shapeOfSchema(ManifestSchema), 'eval.json': shapeOfSchema(EvalSetSchema) },
    output: await givenToGenerals(),
    facts: {
      names: GENERALS.map(({ name }) => name),
      // These contexts are built deep inside a workflow; their variables are declared, or used by built-in templates.
      'variables of developer-general/code-*.hbs': namesIn('developer-general', /^code-/),
      'variables of product-owner-general/issue-*.hbs': namesIn('product-owner-general', /^issue-/),
    },
  };
}

async function givenToGenerals() {
  const given = new Map<string, unknown>();
  const templates = {
    has: () => true,
    render: (name: string, context: unknown) => {
      given.set(`${name.split('/').at(-1)}.hbs`, context);
      return name;
    },
  };
  const self = cardOf('node', { offers: ['security-general'] });
  const [general] = self.generals;
  if (general === undefined) throw new Error('the node offers nothing');
  const keep = (name: string) => (facts: PromptFacts) => {
    given.set(name, facts);
    return name;
  };
  const own = {
    getDomainContext: keep('general.mjs getDomainContext(facts)'),
    customizePrompt: (_: string, facts: PromptFacts) => keep('general.mjs customizePrompt(base, facts)')(facts),
  };
  await renderCustomPrompts(general, pullRequestEvent(), { self, templates, redact: maskSecrets });
  await renderCustomPrompts(general, pullRequestEvent(), {
    self,
    templates,
    customisations: new Map([[general.name, own]]),
    redact: maskSecrets,
  });
  return Object.fromEntries([...given].map(([name, value]) => [name, shapeOfValue(value)]));
}

const SHIPPED = resolve(import.meta.dirname, '../../../templates/generals');

function namesIn(general: string, files: RegExp): string[] {
  const texts = readdirSync(`${SHIPPED}/${general}`)
    .filter((name) => files.test(name))
    .map((name) => readFileSync(`${SHIPPED}/${general}/${name}`, 'utf8'));
  const names = [...texts.join('\n').matchAll(/\{\{#?(?:(?:if|unless|each|with|json) )?([a-z][\w.]*)\}\}/gi)];
  const used = names.flatMap(([, name]) => (name === undefined || name === 'else' ? [] : [name]));
  return [...new Set([...used, ...(WORKFLOW_VARIABLES[general] ?? [])])].sort();
}
