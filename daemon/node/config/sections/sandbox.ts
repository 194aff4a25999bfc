import * as z from 'zod';
import packageJson from '#package.json' with { type: 'json' };
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { duration } from '#protocols/settings/values.ts';
import type { Section } from '../section.ts';
import { size, webUrl } from '../values.ts';
import { cores, memory, namespaceName, secretName } from './kubernetes-values.ts';
import { PLACEMENT_KEYS } from './placement.ts';

const jobs = z
  .strictObject({
    enabled: z
      .boolean()
      .default(false)
      .describe(
        'Runs tests in Kubernetes Jobs instead of bubblewrap, also without `effects.pullRequests`. The chart and the bootstrap script then install a namespace and a Role for them. Requires Kubernetes 1.30.',
      ),
    namespace: namespaceName
      .default('mindmesh-sandboxes')
      .describe('Namespace of the Jobs. It must hold nothing else, because the node can read its Secrets.'),
    helperImage: z
      .string()
      .min(1)
      .default(`mindmesh:${packageJson.version}`)
      .describe('Image of mindmesh’s nodes, which copies the files beside the repository’s image.'),
    images: listOf(z.string().regex(/^[\w*][\w.:/@*-]*$/, 'is not a pattern like postgres or ghcr.io/acme/*'))
      .default(['docker.io/library/*'])
      .describe('Images that tests and services may use, with `*` for any part. A name without a tag allows every tag.')
      .register(RESTRICTIONS),
    mirror: z
      .string()
      .regex(/^[\w.-]+(:\d+)?(\/[\w.-]+)*$/, 'is not a registry like mirror.gcr.io or registry.example.org/hub')
      .optional()
      .describe('Registry, with an optional path, from which images of `docker.io` are pulled.'),
    imagePullSecrets: listOf(secretName).default([]).describe('Pull Secrets in `sandbox.jobs.namespace`.'),
    isolation: z
      .enum(['required', 'unchecked'])
      .default('required')
      .describe(
        '`required` runs nothing in a Pod that can open a connection. `unchecked` accepts that tests reach the cluster and the internet if NetworkPolicies are not enforced.',
      ),
    runtimeClassName: z.string().min(1).optional().describe('RuntimeClass of the Pods, e.g. for gVisor or Kata.'),
    cpuRequest: cores.default('250m').describe('CPU cores that Kubernetes reserves for the tests.'),
    cpuLimit: cores.default('2').describe('CPU limit of the tests, and of each service.'),
    memoryRequest: memory
      .optional()
      .describe('Memory that Kubernetes reserves for the tests. Default: a quarter of their limit, `sandbox.memory`.'),
    serviceMemoryLimit: memory.default('1Gi').describe('Memory limit of each service.'),
    ...PLACEMENT_KEYS,
  })
  .prefault({});

const schema = z
  .strictObject({
    enabled: z
      // `on` and `true` are read as `auto`, so only the explicit `always` starts a sandbox for proofs.
      .enum(['auto', 'always', 'off'])
      .default('auto')
      .describe(
        '`auto` runs the tests of repositories if `effects.pullRequests` is `on` and bubblewrap works. `always` also runs them without `effects.pullRequests`, for proofs; the developer general still pushes nothing. `off` runs nothing: the developer general then plans, but writes no code.',
      ),
    packages: z
      .enum(['on', 'npm', 'off'])
      .default('on')
      .describe(
        '`on` installs a repository’s JavaScript, Python, Go, Rust and Java dependencies before its tests run, in a sandbox that can only reach package registries. `npm` installs only those of `package.json`. `off` installs nothing, so only tests without dependencies can pass.',
      ),
    registries: listOf(webUrl.refine((url) => !URL.parse(url)?.username, 'must not contain a login'))
      .default([])
      .describe(
        'URLs below which installations and `setup` may download, besides the registries of those five languages, e.g. `https://rubygems.org`.',
      ),
    time: duration('10m').describe('Timeout of one command, and of one installation of packages.'),
    memory: size('2GiB').describe('Memory limit for all processes of one command together.'),
    disk: size('512MiB').describe(
      'Maximum amount of data that a command may write on top of its copy of the repository, and the same amount in /tmp and in /var/tmp. bubblewrap keeps it in memory. A Job requests four times as much `ephemeral-storage`.',
    ),
    processes: z
      .int()
      .positive()
      .default(256)
      .describe('Maximum number of concurrent processes of one command in bubblewrap.'),
    jobs,
  })
  .prefault({});

export const sandboxSection = {
  name: 'sandbox',
  about:
    'Sandbox for the tests of repositories that a general changes: no network, and no access to this node. docs/developer-tests.md lists what it prevents.',
  schema,
  variables: [],
  flags: [],
} as const satisfies Section;
