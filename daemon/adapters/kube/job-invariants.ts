import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { MeshError } from '#protocols/errors.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import type { JobSpec } from '#roles/ports/runs/jobs.ts';
import { EDITOR, EDITOR_DIRS, EDITOR_PORT } from './editor-manifest.ts';
import { type JobSettings, resolvePlacement, resolvePriorityClass } from './job-manifest.ts';
import { COPY_AGENT, COPY_COMMAND, ENTER_COMMAND } from './repository-image.ts';

const ResourcesSchema = z.object({
  requests: z.object({ cpu: z.string(), memory: z.string() }),
  limits: z.object({ cpu: z.string(), memory: z.string() }),
});

const SecurityContextSchema = z.strictObject({
  allowPrivilegeEscalation: z.literal(false),
  readOnlyRootFilesystem: z.literal(true),
  capabilities: z.strictObject({ drop: z.tuple([z.literal('ALL')]) }),
});

const AgentContainerSchema = z.strictObject({
  name: z.string(),
  image: z.string().min(1),
  command: z.tuple([z.literal('bash'), z.literal(['/config/container.sh', ENTER_COMMAND[1]])]),
  workingDir: z.string(),
  env: z.array(z.unknown()),
  envFrom: z.tuple([z.object({ secretRef: z.object({ name: z.string() }) })]),
  resources: ResourcesSchema,
  securityContext: SecurityContextSchema,
  terminationMessagePath: z.string(),
  volumeMounts: z.array(z.unknown()),
});

/** The container that copies the agent sees no key, token or repository. */
const CopyContainerSchema = z.strictObject({
  name: z.literal(COPY_AGENT),
  image: z.string().min(1),
  command: z.tuple([z.literal(COPY_COMMAND[0]), z.literal(COPY_COMMAND[1])]),
  env: z.array(z.strictObject({ name: z.enum(['AGENT', 'AGENT_DIR']), value: z.string() })),
  resources: ResourcesSchema,
  securityContext: SecurityContextSchema,
  terminationMessagePolicy: z.string(),
  volumeMounts: z.array(
    z.strictObject({ name: z.enum(['config', COPY_AGENT]), mountPath: z.string(), readOnly: z.boolean().optional() }),
  ),
});

/** The editor has access to the repositories and to nothing else of the run. */
const EditorContainerSchema = z.strictObject({
  name: z.literal(EDITOR),
  image: z.string().min(1),
  restartPolicy: z.literal('Always'),
  command: z.tuple([z.literal('code-server')], z.string()),
  env: z.tuple([
    z.strictObject({ name: z.literal('HOME'), value: z.string() }),
    z.strictObject({
      name: z.literal('PASSWORD'),
      valueFrom: z.strictObject({
        secretKeyRef: z.strictObject({ name: z.string().endsWith(`-${EDITOR}`), key: z.string() }),
      }),
    }),
  ]),
  ports: z.tuple([z.strictObject({ name: z.literal(EDITOR), containerPort: z.literal(EDITOR_PORT) })]),
  resources: ResourcesSchema,
  securityContext: SecurityContextSchema,
  volumeMounts: z.array(
    z.strictObject({ name: z.enum(['workspace', ...EDITOR_DIRS.map(({ name }) => name)]), mountPath: z.string() }),
  ),
});

const VolumeSchema = z.union([
  z.strictObject({ name: z.string(), emptyDir: z.object({ sizeLimit: z.string() }) }),
  z.strictObject({ name: z.string(), persistentVolumeClaim: z.unknown() }),
  z.strictObject({ name: z.string(), configMap: z.unknown() }),
  z.strictObject({ name: z.string(), secret: z.unknown() }),
]);

/** Allowlist for the Pod of an agent. Anything else is rejected, for example `hostNetwork` or a host path. */
const PodSpecSchema = z.strictObject({
  restartPolicy: z.literal('Never'),
  automountServiceAccountToken: z.literal(false),
  enableServiceLinks: z.literal(false),
  terminationGracePeriodSeconds: z.int().max(60),
  imagePullSecrets: z.array(z.strictObject({ name: z.string() })).optional(),
  priorityClassName: z.string().optional(),
  securityContext: z.strictObject({
    runAsNonRoot: z.literal(true),
    runAsUser: z.int().positive(),
    runAsGroup: z.int().positive(),
    fsGroup: z.int().positive(),
    fsGroupChangePolicy: z.string(),
    seccompProfile: z.strictObject({ type: z.literal('RuntimeDefault') }),
  }),
  nodeSelector: z.unknown().optional(),
  tolerations: z.array(z.unknown()),
  initContainers: z
    .array(z.discriminatedUnion('name', [CopyContainerSchema, EditorContainerSchema]))
    .max(2)
    .optional(),
  containers: z.tuple([AgentContainerSchema]),
  volumes: z.array(VolumeSchema),
});

const JobInvariantsSchema = z.object({
  spec: z.strictObject({
    suspend: z.literal(true),
    backoffLimit: z.int().max(1),
    activeDeadlineSeconds: z.int().positive(),
    ttlSecondsAfterFinished: z.int().nonnegative(),
    podFailurePolicy: z.unknown(),
    template: z.strictObject({ metadata: z.unknown(), spec: PodSpecSchema }),
  }),
});

/** Shorter values can occur in any text by chance. */
const MIN_SECRET_LENGTH = 8;

/**
 * Validates the final Job before it is created, so that a mistake elsewhere cannot give an agent excess privileges.
 * @throws MeshError `job-refused`
 */
export function checkJob(job: unknown, jobSpec: JobSpec, settings: JobSettings): void {
  const { name, secrets, files } = jobSpec;
  const parsed = JobInvariantsSchema.safeParse(job);
  if (!parsed.success) refuse(name, describeZodError(parsed.error));
  const { priorityClassName, nodeSelector, tolerations, containers } = parsed.data.spec.template.spec;
  if (priorityClassName !== resolvePriorityClass(jobSpec, settings).priorityClassName) {
    refuse(name, `the PriorityClass ${priorityClassName} does not match the event's trust level ${jobSpec.trust}`);
  }
  if (!isDeepStrictEqual(omitUndefined({ nodeSelector, tolerations }), resolvePlacement(settings))) {
    refuse(name, 'its placement differs from jobs.nodeSelector and jobs.tolerations');
  }
  const [{ image }] = containers;
  if (image !== (jobSpec.image ?? settings.image)) refuse(name, `the image ${image} is not the configured one`);
  const readable = JSON.stringify([job, files]);
  const leak = Object.entries(secrets).find(
    ([, value]) => value.length >= MIN_SECRET_LENGTH && readable.includes(JSON.stringify(value).slice(1, -1)),
  );
  if (leak) refuse(name, `the value of ${leak[0]} appears outside its Secret`);
}

function refuse(job: string, violation: string): never {
  throw new MeshError(
    'job-refused',
    {
      job,
      problem: `the Job exceeds the privileges allowed for an agent: ${violation}`,
    },
    {
      fix: 'The Job was not created. Check the `jobs` section of the configuration. If it does not explain this, report a bug.',
    },
  );
}
