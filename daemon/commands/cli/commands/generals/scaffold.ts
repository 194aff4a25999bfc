import { findGeneralKind } from '#protocols/generals.ts';

/** `billing-general` → `billing`. */
export function deriveSpecialisation(name: string): string {
  return name.replace(/-general$/, '').replaceAll('-', '_');
}

/** Returns the files for a new general, or for an override of a built-in one, by file name. */
export function scaffoldGeneral(name: string): Readonly<Record<string, string>> {
  if (findGeneralKind(name) !== undefined) return { 'context.hbs': CONTEXT_TEMPLATE };
  return { 'manifest.json': renderManifest(name), 'context.hbs': CONTEXT_TEMPLATE };
}

function renderManifest(name: string): string {
  const field = deriveSpecialisation(name).replaceAll('_', ' ');
  const manifest = {
    name,
    title: field.charAt(0).toUpperCase() + field.slice(1),
    specialisations: [deriveSpecialisation(name)],
    replicas: 1,
    looksAt: [`The parts of the event that concern ${field}`, 'Whether action is needed, and by whom'],
    trust: ['owner', 'member', 'collaborator', 'stranger', 'bot'],
    tools: ['read_diff', 'read_file', 'list_paths', 'read_issue', 'read_comments'],
    output: 'comment',
    modelClass: 'small',
    budget: { turns: 8, tokens: 150_000, seconds: 300 },
  };
  return `${JSON.stringify(manifest, null, 2)}\n`;
}

const CONTEXT_TEMPLATE = `{{!-- Local knowledge for {{general.name}}, added to the end of its prompt (docs/generals.md). --}}
What you know about {{node.org}}
- Nothing yet: write down what a new colleague would need to know.
`;
