import * as z from 'zod';
import { listOf, TYPE_HINTS } from '../../../protocols/settings/type-hints.ts';
import { SecretRefSchema } from '../secret.ts';
import type { Section } from '../section.ts';
import { asText, duration, slug, webUrl } from '../values.ts';

/** An address appears in errors and in `config view`. */
const serviceUrl = webUrl
  .refine((url) => !URL.parse(url)?.password && !URL.parse(url)?.username, 'must not contain credentials: use token')
  .register(TYPE_HINTS, { takes: 'URL' });

/** A model reads the description of each in every turn. */
const MAX_TOOLS = 40;

const toolNames = listOf(z.string().regex(/^[\w./-]{1,128}$/, 'is not the exact name of a tool')).default([]);

const McpServerSchema = z
  .strictObject({
    name: slug('an MCP server').describe('Models see its tools as `mcp__NAME__TOOL`.'),
    url: serviceUrl.optional().describe('Address of a server with Streamable HTTP.'),
    token: SecretRefSchema.optional().describe('Bearer token for url.'),
    command: z
      .array(z.string())
      .min(1)
      .optional()
      .describe('Instead of url: a program and its arguments, which speaks over stdio. It is not sandboxed.'),
    env: z
      .record(z.string(), z.string())
      .register(TYPE_HINTS, { takes: 'mapping' })
      .default({})
      .describe('Variables of the program.'),
    secrets: z
      .record(z.string(), SecretRefSchema)
      .register(TYPE_HINTS, { takes: 'mapping' })
      .default({})
      .describe('Its secret variables: `NAME: {file: PATH}` or `NAME: {env: NAME}`.'),
    allow: toolNames.describe('Tools that generals may call without asking. List only those that read.'),
    approval: toolNames.describe('Tools whose every call needs the approval of a person.'),
    timeout: duration('30s').describe('Timeout of one call.'),
  })
  .superRefine(({ url, token, command, env, secrets, allow, approval }, ctx) => {
    const issue = (path: string, message: string) => ctx.addIssue({ code: 'custom', path: [path], message });
    if ((url === undefined) === (command === undefined)) issue('name', 'needs either url or command');
    if (token !== undefined && url === undefined) issue('token', 'needs url; a program gets its token from secrets');
    if (command === undefined && Object.keys({ ...env, ...secrets }).length > 0)
      issue('name', 'has env or secrets, which need command');
    const count = new Set([...allow, ...approval]).size;
    if (count === 0) issue('name', 'has no tools: list them under allow or approval');
    if (count > MAX_TOOLS) issue('allow', `lists more than ${MAX_TOOLS} tools`);
  });

const schema = z
  .strictObject({
    kubernetes: z
      .strictObject({
        enabled: z
          .boolean()
          .default(false)
          .describe('Generals may read the cluster of KUBECONFIG, of ~/.kube/config, or of this Pod. Never Secrets.'),
        namespaces: listOf(z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/, 'is not the name of a namespace'))
          .default([])
          .describe('The only namespaces that they may read. Default: all.'),
      })
      .prefault({}),
    prometheus: z
      .strictObject({
        url: serviceUrl.optional().describe('Address of a server with the API of Prometheus, without `/api/v1`.'),
        token: SecretRefSchema.optional().describe('Bearer token, or the password of username.'),
        username: z.string().min(1).optional().describe('For basic authentication.'),
        headers: z
          .record(z.string().regex(/^[\w-]+$/), z.string())
          .register(TYPE_HINTS, { takes: 'mapping' })
          .default({})
          .describe('Further headers that are no secrets, like X-Scope-OrgID.'),
      })
      .prefault({}),
    mcp: listOf(McpServerSchema)
      .refine((servers) => new Set(servers.map(({ name }) => name)).size === servers.length, 'has a name twice')
      .default([])
      .describe('MCP servers: {name, url or command, allow, approval}.'),
  })
  .prefault({});

export type ToolSettings = z.output<typeof schema>;

export const toolsSection = {
  name: 'tools',
  about:
    'What the generals of this node may see for alerts, schedules and questions of operators: docs/cluster-tools.md.',
  schema,
  variables: [
    { name: 'MINDMESH_TOOLS_KUBERNETES', key: 'tools.kubernetes.enabled', parse: asText },
    { name: 'MINDMESH_TOOLS_PROMETHEUS_URL', key: 'tools.prometheus.url', parse: asText },
  ],
  flags: [],
} as const satisfies Section;
