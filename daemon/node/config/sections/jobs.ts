import * as z from 'zod';
import packageJson from '#package.json' with { type: 'json' };
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { duration, repositoryPattern, slug } from '#protocols/settings/values.ts';
import type { Section } from '../section.ts';
import { asNumber, asText, port, webUrl } from '../values.ts';
import { cores, memory, namespaceName, secretName } from './kubernetes-values.ts';
import { PLACEMENT_KEYS } from './placement.ts';

const schema = z
  .strictObject({
    host: z
      .enum(['auto', 'kubernetes', 'node', 'off'])
      .default('auto')
      .describe(
        'Where coding agents run. kubernetes: in Jobs. A node outside Kubernetes uses the cluster that kubectl is configured for. node: in processes of this node, sandboxed by bubblewrap. Without bubblewrap, the node runs only the tasks that you give it with `mindmesh task`. auto: in Jobs if this node is a Pod with a service account, otherwise in processes, but only with bubblewrap. off: this node starts no coding agents.',
      ),
    agent: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Coding agent to run: claude, pi, codex, opencode, qwen, or a command that reads its prompt from standard input. Default: claude if a provider of `model` uses the Anthropic API, otherwise pi. To run the agent in processes of this node, install it on this machine.',
      ),
    model: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Model for runs that do not specify one; must be configured in `model`. Default: the first large model that the agent supports, otherwise the first that it supports.',
      ),
    templatesDir: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Directory with custom templates in docs/ and code/. A file there replaces the built-in one of the same name in templates/docs-run or templates/code-run. Default: /claude-templates, if it exists. Relative to the configuration file.',
      ),
    tools: z
      .strictObject({
        url: webUrl
          .optional()
          .describe('MCP server with the remote tools, over HTTP. Jobs must be able to reach it. Default: none.'),
        servers: listOf(
          z.strictObject({
            name: z
              .string()
              .regex(/^[a-z0-9][a-z0-9-]*$/, 'is not a valid server name: use lowercase letters, digits and -')
              .describe('Name for --local-tools, and the prefix of its tools: NAME_TOOL.'),
            command: z.string().min(1).describe('Program that starts the MCP server; must exist in the run’s image.'),
            args: listOf(z.string()).default([]).describe('Command-line arguments for `command`.'),
          }),
        )
          .default([])
          .describe('MCP servers that run alongside the agent, in addition to `filesystem`.'),
        allow: listOf(z.string().min(1))
          .default([])
          .describe('Additional permissions of Claude Code, in its own syntax: `Bash(npm test:*)`, `WebFetch`.'),
        deny: listOf(z.string().min(1))
          .default([])
          .describe('Tools that Claude Code must not use, in its own syntax, e.g. `Bash(git push:*)`.'),
      })
      .prefault({}),
    gateway: z
      .strictObject({
        port: port(0).describe(
          'Port of the model gateway; 0 picks a free one. Coding agents need no other port of the node.',
        ),
        url: webUrl
          .optional()
          .describe(
            'URL at which Kubernetes Jobs reach the gateway, without /v1, usually of a Service. Default: this node.',
          ),
      })
      .prefault({}),
    clusters: listOf(slug('cluster'))
      .default([])
      .describe(
        'Clusters that can be a repository’s home cluster, which executes all runs that write to it. Must be the same on every node. Default: the clusters that have an orchestrator.',
      )
      .register(RESTRICTIONS),
    homes: listOf(
      z.strictObject({
        repository: repositoryPattern.describe('`owner/name`, with `*` for any part.'),
        cluster: slug('cluster').describe('Cluster that executes the repository’s runs.'),
      }),
    )
      .default([])
      .describe('Home clusters of particular repositories: {repository, cluster}. The first match wins.'),
    atOnce: z.int().positive().default(2).describe('Maximum number of concurrent agents in processes of this node.'),
    secretsDir: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Directory that replaces Kubernetes Secrets when agents run in processes of this node. It has a subdirectory for each Secret and a file for each key, e.g. github-pat-LOGIN/token. Relative to the configuration file.',
      ),
    namespace: namespaceName
      .default('default')
      .describe('Kubernetes namespace in which the Jobs of coding agents are created.'),
    image: z
      .string()
      .min(1)
      .default(`mindmesh-agent:${packageJson.version}`)
      .describe('Container image in which coding agents run in Kubernetes.'),
    images: listOf(
      z.strictObject({
        repository: repositoryPattern.describe('`owner/name`, with `*` for any part.'),
        image: z
          .string()
          .regex(/^\S+$/, 'is not an image like golang:1.27')
          .describe('Image with the repository’s toolchain, bash, git and glibc, e.g. `golang:1.27`.'),
      }),
    )
      .default([])
      .describe(
        'Images in which agents build and test particular repositories in Kubernetes: {repository, image}. The first match wins. The agent is copied in from `jobs.image`.',
      ),
    imagePullSecrets: listOf(secretName)
      .default([])
      .describe('Secrets in `jobs.namespace` with the credentials of private registries, for agents and editors.'),
    ttl: duration('1800s').describe(
      'How long a Job is kept after its run has ended. The leading orchestrator then deletes it. The TTL of the Job itself is 7 days longer, as a fallback when there is no leader.',
    ),
    deadline: duration('7200s').describe(
      'How long a Job may run. In a cluster, this includes the time that it waits for capacity, such as a quota.',
    ),
    memoryRequest: memory.default('2Gi').describe('Memory that Kubernetes reserves for each coding agent’s Job.'),
    memoryLimit: memory
      .default('4Gi')
      .describe('Memory limit of each coding agent’s Job. A Job that exceeds it is killed.'),
    cpuRequest: cores.default('1').describe('CPU cores that Kubernetes reserves for each coding agent’s Job.'),
    cpuLimit: cores.default('2').describe('CPU limit of each coding agent’s Job, in cores, e.g. 2 or 500m.'),
    workspaceSize: memory.default('10Gi').describe('Disk space for a run’s repositories, on a volume or local disk.'),
    storageClass: z
      .string()
      .min(1)
      .optional()
      .describe('StorageClass of the workspace volumes of code runs. Default: the cluster’s default.'),
    priorityClass: z
      .string()
      .regex(
        /^(?!system-)[a-z0-9*]([a-z0-9.*-]*[a-z0-9*])?$/,
        'must be a PriorityClass name that does not start with system-',
      )
      .optional()
      .describe(
        'PriorityClass of the Jobs, which must exist. `*` is replaced by the trust level of the event’s author (owner, member, collaborator, stranger, bot), so that a ResourceQuota can limit each role. Default: the cluster’s default.',
      ),
    ...PLACEMENT_KEYS,
    editor: z
      .strictObject({
        enabled: z
          .enum(['off', 'on'])
          .default('off')
          .describe(
            '`on` adds a password-protected editor to each agent’s Job. Open it with `mindmesh runs editor RUN`.',
          ),
        image: z
          .string()
          .min(1)
          .default(`mindmesh-editor:${packageJson.version}`)
          .describe('Container image of the editor; must contain code-server.'),
        memoryLimit: memory.default('1Gi').describe('Memory limit of an editor, in addition to that of its agent.'),
      })
      .prefault({}),
  })
  .prefault({});

export const jobsSection = {
  name: 'jobs',
  about: 'Where and how coding agents run. Used by orchestrators.',
  schema,
  variables: [
    { name: 'KUBERNETES_NAMESPACE', key: 'jobs.namespace', parse: asText },
    { name: 'JOB_AGENT', key: 'jobs.agent', parse: asText },
    { name: 'JOB_HOST', key: 'jobs.host', parse: asText },
    { name: 'JOB_GATEWAY_URL', key: 'jobs.gateway.url', parse: asText },
    { name: 'JOB_GATEWAY_PORT', key: 'jobs.gateway.port', parse: asNumber },
    { name: 'JOB_IMAGE', key: 'jobs.image', parse: asText },
    { name: 'JOB_TTL_SECONDS', key: 'jobs.ttl', parse: (text) => (/^\d+$/.test(text) ? `${text}s` : text) },
    { name: 'JOB_MEMORY_REQUEST', key: 'jobs.memoryRequest', parse: asText },
    { name: 'JOB_MEMORY_LIMIT', key: 'jobs.memoryLimit', parse: asText },
    { name: 'JOB_CPU_REQUEST', key: 'jobs.cpuRequest', parse: asText },
    { name: 'JOB_CPU_LIMIT', key: 'jobs.cpuLimit', parse: asText },
  ],
  flags: [],
} as const satisfies Section;
