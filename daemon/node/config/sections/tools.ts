import * as z from 'zod';
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf, TYPE_HINTS } from '#protocols/settings/type-hints.ts';
import { duration, slug } from '#protocols/settings/values.ts';
import { SecretRefSchema } from '../secret.ts';
import type { Section } from '../section.ts';
import { asText, serviceUrl } from '../values.ts';

/** Every tool's description is sent to the model in every turn. */
const MAX_TOOLS = 40;

const toolNames = listOf(z.string().regex(/^[\w./-]{1,128}$/, 'must be the exact name of a tool')).default([]);

const McpServerSchema = z
  .strictObject({
    name: slug('MCP server').describe('Models see its tools as `mcp__NAME__TOOL`.'),
    url: serviceUrl.optional().describe('URL of a server with the Streamable HTTP transport.'),
    token: SecretRefSchema.optional().describe('Bearer token for url.'),
    command: z
      .array(z.string())
      .min(1)
      .optional()
      .describe('Instead of url: the program and arguments of a server with the stdio transport. It is not sandboxed.'),
    env: z
      .record(z.string(), z.string())
      .register(TYPE_HINTS, { takes: 'mapping' })
      .default({})
      .describe('Environment variables of the program.'),
    secrets: z
      .record(z.string(), SecretRefSchema)
      .register(TYPE_HINTS, { takes: 'mapping' })
      .default({})
      .describe('Secret environment variables of the program: `NAME: {file: PATH}` or `NAME: {env: NAME}`.'),
    allow: toolNames.describe('Tools that generals may call without approval. List only read-only tools.'),
    approval: toolNames.describe('Tools that need a person’s approval for every call.'),
    timeout: duration('30s').describe(
      'Timeout of one tool call. The server has the same time to start, but at least 20s.',
    ),
  })
  .superRefine(({ url, token, command, env, secrets, allow, approval }, ctx) => {
    const issue = (path: string, message: string) => ctx.addIssue({ code: 'custom', path: [path], message });
    if ((url === undefined) === (command === undefined)) issue('name', 'needs either url or command');
    if (token !== undefined && url === undefined)
      issue('token', 'requires url: with command, pass the token in secrets');
    if (command === undefined && Object.keys({ ...env, ...secrets }).length > 0)
      issue('name', 'has env or secrets, which require command');
    const count = new Set([...allow, ...approval]).size;
    if (count === 0) issue('name', 'has no tools: list them under allow or approval');
    if (count > MAX_TOOLS) issue('allow', `lists more than ${MAX_TOOLS} tools`);
  });

/** The dot excludes the core group, which has Secrets. */
export const ApiGroupsSchema = listOf(
  z.string().regex(/^[a-z0-9-]+(?:\.[a-z0-9-]+)+$/, 'must be an API group, like cert-manager.io'),
);

const pattern = z.string().min(1).max(300).optional();

export const ValueRuleSchema = z
  .strictObject({
    namespace: pattern.describe('Namespace of the object. In each field, `*` matches any text.').register(RESTRICTIONS),
    kind: pattern.describe('Kind of the object, like `ConfigMap` or `*.cert-manager.io`.').register(RESTRICTIONS),
    key: pattern.describe('Name of the variable, option, key, annotation or field.').register(RESTRICTIONS),
  })
  .refine((rule) => Object.values(rule).some(Boolean), 'requires namespace, kind or key');

const schema = z
  .strictObject({
    kubernetes: z
      .strictObject({
        enabled: z
          .boolean()
          .default(false)
          .describe('Let generals read the cluster of KUBECONFIG, ~/.kube/config or this Pod. Secrets are never read.'),
        namespaces: listOf(z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/, 'is not a valid namespace name'))
          .default([])
          .describe('Namespaces that generals may read. Default: all.')
          .register(RESTRICTIONS),
        apiGroups: ApiGroupsSchema.default([]).describe(
          'API groups of the custom resources that generals may read. The Helm chart and the deployment script add these groups to the RBAC role of the tools.',
        ),
        showValues: listOf(ValueRuleSchema)
          .default([])
          .describe(
            'Values that are normally withheld, but that generals may see. Each entry is {namespace, kind, key}. Only known secret formats are masked in them, so a password can reach the model.',
          ),
      })
      .prefault({}),
    prometheus: z
      .strictObject({
        url: serviceUrl.optional().describe('URL of a Prometheus-compatible server, without `/api/v1`.'),
        token: SecretRefSchema.optional().describe('Bearer token, or the password if username is set.'),
        username: z
          .string()
          .min(1)
          .optional()
          .describe('User name for basic authentication with Prometheus; `token` is the password.'),
        headers: z
          .record(z.string().regex(/^[\w-]+$/), z.string())
          .register(TYPE_HINTS, { takes: 'mapping' })
          .default({})
          .describe('Additional headers that are not secret, like X-Scope-OrgID.'),
      })
      .prefault({}),
    mcp: listOf(McpServerSchema)
      .refine(
        (servers) => new Set(servers.map(({ name }) => name)).size === servers.length,
        'has two servers with the same name',
      )
      .default([])
      .describe('MCP servers: {name, url or command, allow, approval}.'),
  })
  .prefault({});

export type ToolSettings = z.output<typeof schema>;

export const toolsSection = {
  name: 'tools',
  about:
    'Tools that the generals of this node may use for alerts, schedules and operators’ questions (docs/cluster-tools.md).',
  schema,
  variables: [
    { name: 'MINDMESH_TOOLS_KUBERNETES', key: 'tools.kubernetes.enabled', parse: asText },
    { name: 'MINDMESH_TOOLS_PROMETHEUS_URL', key: 'tools.prometheus.url', parse: asText },
  ],
  flags: [],
} as const satisfies Section;
