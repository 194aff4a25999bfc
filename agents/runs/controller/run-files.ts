import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { RunKind } from '#protocols/work/run.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import type { Templates } from '#roles/ports/templates.ts';

const COMMON_FILES = [
  'branch.sh',
  'check-clone.mjs',
  'commit-message.mjs',
  'app-commits.mjs',
  'sign-in.sh',
  'agent.sh',
  'follow-agent.mjs',
  'last-pr.mjs',
  'git-token.mjs',
  'task-master.mjs',
  'stop-hook.sh',
  'known_hosts',
];
const FILES_BY_KIND: Readonly<Record<RunKind, readonly string[]>> = {
  docs: ['container.sh', 'CLAUDE.md', 'prompt.md', 'settings.json'],
  code: [
    'container.sh',
    'CLAUDE.md',
    'prompt.md',
    'settings.json',
    'mcp.json',
    'client-config.json',
    'coding-guidelines.md',
    'github-guidelines.md',
  ],
};
/** Files for agents that do not read these settings from variables. */
const FILES_BY_AGENT: Readonly<Record<string, readonly string[]>> = {
  pi: ['pi-models.json', 'pi-settings.json'],
  opencode: ['opencode.json'],
};
const IMAGE_FILES = ['copy-agent.mjs', 'enter-image.sh'];

const strings = z.array(z.string());
const hook = z.object({ type: z.literal('command'), command: z.string(), timeout: z.number().optional() });
/** Claude Code silently ignores a settings file with a mistake: then no rule and no hook applies. */
const FILE_SCHEMAS: Readonly<Record<string, z.ZodType>> = {
  'settings.json': z.looseObject({
    permissions: z.looseObject({ allow: strings, deny: strings }),
    hooks: z.looseObject({ Stop: z.array(z.object({ hooks: z.array(hook).min(1) })).min(1) }),
  }),
  'mcp.json': z.strictObject({
    mcpServers: z.record(
      z.string(),
      z.union([z.looseObject({ command: z.string() }), z.looseObject({ type: z.enum(['http', 'sse']), url: z.url() })]),
    ),
  }),
};

/**
 * Returns the files at /config by name.
 * @throws MeshError `template-failed`, also for JSON that the agent would reject
 */
export function renderRunFiles(
  kind: RunKind,
  { agent, image }: { readonly agent: string; readonly image?: string },
  context: Readonly<Record<string, unknown>>,
  { templates }: { readonly templates: Templates },
): Record<string, string> {
  const shared = [...COMMON_FILES, ...(FILES_BY_AGENT[agent] ?? []), ...(image === undefined ? [] : IMAGE_FILES)];
  const sources = [
    ...FILES_BY_KIND[kind].map((name) => [name, `${kind}-run/${name}`] as const),
    ...shared.map((name) => [name, `run/${name}`] as const),
  ];
  return Object.fromEntries(
    sources.map(([name, template]) => {
      const text = templates.render(template, context);
      return [name, name.endsWith('.json') ? validateJson(template, text, FILE_SCHEMAS[name]) : text];
    }),
  );
}

function validateJson(template: string, text: string, schema: z.ZodType = z.looseObject({})): string {
  try {
    return `${JSON.stringify(schema.parse(JSON.parse(text)), null, 2)}\n`;
  } catch (error) {
    const problem = error instanceof z.ZodError ? describeZodError(error) : `invalid JSON: ${String(error)}`;
    throw new MeshError('template-failed', { template, problem }, { cause: error });
  }
}
