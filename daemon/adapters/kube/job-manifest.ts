import { omitUndefined } from '#lib/omit-undefined.ts';
import { DAY_MS } from '#protocols/time.ts';
import { RunIdSchema } from '#protocols/work/run.ts';
import { JOB_PATHS, type JobSpec, type ObservedJob } from '#roles/ports/runs/jobs.ts';
import { buildCaVariables, CA_BUNDLE_FILE } from '../network/child-variables.ts';
import { buildEditorContainer, EDITOR_DIRS, type EditorSettings } from './editor-manifest.ts';
import {
  AGENT_DIR,
  buildCopyContainer,
  buildPasswdFile,
  COPY_AGENT,
  ENTER_COMMAND,
  PASSWD_MOUNT,
} from './repository-image.ts';

/** Where the operator wants the Pods of Jobs to run. */
export interface Placement {
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly tolerations?: readonly Toleration[];
  /** Of the Pods. */
  readonly annotations?: Readonly<Record<string, string>>;
}

interface Toleration {
  readonly key?: string;
  readonly operator?: string;
  readonly value?: string;
  readonly effect?: string;
  readonly tolerationSeconds?: number;
}

/** The settings from which the objects of a job are built. */
export interface JobSettings extends Placement {
  readonly image: string;
  /** Names of Secrets in the namespace of the Jobs. */
  readonly imagePullSecrets?: readonly string[];
  /** How long a Job is kept after the end of its run was recorded, in milliseconds. */
  readonly ttl: number;
  readonly memoryRequest: string;
  readonly memoryLimit: string;
  readonly cpuRequest: string;
  readonly cpuLimit: string;
  readonly workspaceSize: string;
  /** Defaults to the cluster's default StorageClass. */
  readonly storageClass?: string;
  /** `*` is replaced by the trust level. Defaults to the cluster's default PriorityClass. */
  readonly priorityClass?: string;
  readonly editor?: EditorSettings;
}

export const RUN_LABEL = 'mindmesh.dev/run';
const ATTEMPT_LABEL = 'mindmesh.dev/attempt';
/** The container whose exit ends the job. */
export const AGENT = 'agent';

const WORKSPACE = 'workspace';
/** User id in the images of this project. Restricted Pod security requires one other than root. */
const USER_ID = 1_000;
const HOME = '/home/agent';
/** Seconds that a terminated agent has to save its work. */
const GRACE_PERIOD_S = 30;
/**
 * Usually the leader deletes Jobs that are no longer needed. The cluster does so only after there was no leader for
 * this long: if a Job disappears before its end is recorded, it counts as lost, and hours of work start again.
 */
const LEADER_OUTAGE_MS = 7 * DAY_MS;
/** Seconds after which a Pod is evicted from an unresponsive machine. The default is five minutes. */
const EVICTION_TOLERATION_S = 60;

export const APP_LABELS = { 'app.kubernetes.io/name': 'mindmesh-run', 'app.kubernetes.io/managed-by': 'mindmesh' };

export const CONTAINER_SECURITY = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
};

function buildLabels({ run, attempt }: JobSpec): Record<string, string> {
  return {
    ...APP_LABELS,
    [RUN_LABEL]: run,
    [ATTEMPT_LABEL]: String(attempt),
  };
}

/** Returns the job that an object belongs to, or undefined if it belongs to no run. */
export function parseJobLabels(
  labels: Readonly<Record<string, string>>,
): Pick<ObservedJob, 'name' | 'run' | 'attempt'> | undefined {
  const run = RunIdSchema.safeParse(labels[RUN_LABEL]);
  const attempt = Number(labels[ATTEMPT_LABEL]);
  return run.success && attempt > 0 ? { name: `${run.data}-${attempt}`, run: run.data, attempt } : undefined;
}

/**
 * Returns the Job to create. It is suspended until the objects that its Pod reads exist. One Job is one attempt, so the
 * end of its Pod ends the Job. The failure policy records the reason in the Job, where people still find it after the
 * Pod is gone.
 */
export function buildJobManifest(jobSpec: JobSpec, settings: JobSettings) {
  const labels = buildLabels(jobSpec);
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: jobSpec.name, labels },
    spec: {
      suspend: true,
      backoffLimit: 0,
      activeDeadlineSeconds: Math.ceil(jobSpec.deadlineMs / 1_000),
      ttlSecondsAfterFinished: Math.ceil((settings.ttl + LEADER_OUTAGE_MS) / 1_000),
      podFailurePolicy: {
        rules: [
          { action: 'FailJob', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] },
          { action: 'FailJob', onExitCodes: { containerName: AGENT, operator: 'NotIn', values: [0] } },
        ],
      },
      template: { metadata: buildPodMetadata(labels, settings), spec: buildPodSpec(jobSpec, settings) },
    },
  };
}

function buildPodSpec(jobSpec: JobSpec, settings: JobSettings) {
  const volumes = buildVolumes(jobSpec, settings);
  const editor = settings.editor?.enabled === 'on' ? buildEditorSidecar(jobSpec, settings.editor, settings) : undefined;
  const copy = jobSpec.image && { ...buildCopyContainer(jobSpec), image: settings.image, ...buildLimits(settings) };
  const initContainers = [...(copy ? [copy] : []), ...(editor ? [editor.container] : [])];
  return {
    ...buildRestrictedPodSpec(jobSpec, settings),
    ...(initContainers.length > 0 && { initContainers }),
    containers: [buildAgentContainer(jobSpec, settings, volumes)],
    volumes: [...volumes.map(({ volume }) => volume), ...(editor?.volumes ?? [])],
  };
}

/** Returns the spec of a Job's Pod without its containers and volumes. */
export function buildRestrictedPodSpec(
  jobSpec: Pick<JobSpec, 'trust'>,
  settings: Placement & Pick<JobSettings, 'imagePullSecrets' | 'priorityClass'>,
) {
  const imagePullSecrets = (settings.imagePullSecrets ?? []).map((name) => ({ name }));
  return {
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    // Otherwise the Services of the namespace would add their variables to those of the run.
    enableServiceLinks: false,
    terminationGracePeriodSeconds: GRACE_PERIOD_S,
    ...resolvePriorityClass(jobSpec, settings),
    ...(imagePullSecrets.length > 0 && { imagePullSecrets }),
    securityContext: {
      runAsNonRoot: true,
      runAsUser: USER_ID,
      runAsGroup: USER_ID,
      fsGroup: USER_ID,
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
    },
    ...resolvePlacement(settings),
  };
}

/** Returns the fields of a Pod's spec that choose its machine. */
export function resolvePlacement({ nodeSelector = {}, tolerations = [] }: Placement) {
  const evictions = ['not-ready', 'unreachable'].map(
    (state): Toleration => ({
      key: `node.kubernetes.io/${state}`,
      operator: 'Exists',
      effect: 'NoExecute',
      tolerationSeconds: EVICTION_TOLERATION_S,
    }),
  );
  // The first match applies, so a toleration of every taint does not keep a Pod on an unresponsive machine.
  return { ...(Object.keys(nodeSelector).length > 0 && { nodeSelector }), tolerations: [...evictions, ...tolerations] };
}

export function buildPodMetadata(labels: Readonly<Record<string, string>>, { annotations = {} }: Placement) {
  return { labels, ...(Object.keys(annotations).length > 0 && { annotations }) };
}

function buildEditorSidecar({ name }: JobSpec, editor: EditorSettings, { workspaceSize }: JobSettings) {
  const workspace = { name: WORKSPACE, mountPath: JOB_PATHS.WORKSPACE_DIR };
  return {
    container: buildEditorContainer(name, editor, [workspace, ...EDITOR_DIRS]),
    volumes: EDITOR_DIRS.map((folder) => ({ name: folder.name, emptyDir: { sizeLimit: workspaceSize } })),
  };
}

/** Quotas apply per PriorityClass, so one trust level cannot exhaust the share of the others. */
export function resolvePriorityClass(
  { trust }: Pick<JobSpec, 'trust'>,
  { priorityClass }: Pick<JobSettings, 'priorityClass'>,
) {
  return priorityClass === undefined ? {} : { priorityClassName: priorityClass.replaceAll('*', trust) };
}

function buildAgentContainer(jobSpec: JobSpec, settings: JobSettings, volumes: readonly MountedVolume[]) {
  const authorities = jobSpec.authorities && buildCaVariables(`${JOB_PATHS.CONFIG_DIR}/${CA_BUNDLE_FILE}`);
  const { image } = jobSpec;
  const env = Object.entries({ ...JOB_PATHS, ...authorities, ...jobSpec.env, HOME, ...(image && { AGENT_DIR }) }).map(
    ([name, value]) => ({
      name,
      value,
    }),
  );
  const fromSecrets = jobSpec.envFromSecrets.map(({ name, secretName, secretKey }) => ({
    name,
    valueFrom: { secretKeyRef: { name: secretName, key: secretKey } },
  }));
  const mounts = volumes.map(({ volume, path, readOnly }) => ({
    name: volume.name,
    mountPath: path,
    ...omitUndefined({ readOnly }),
  }));
  return {
    name: AGENT,
    image: image ?? settings.image,
    command: image ? ENTER_COMMAND : ['bash', `${JOB_PATHS.CONFIG_DIR}/container.sh`],
    workingDir: JOB_PATHS.WORKSPACE_DIR,
    env: [...env, ...fromSecrets],
    envFrom: [{ secretRef: { name: jobSpec.name } }],
    ...buildLimits(settings),
    terminationMessagePath: JOB_PATHS.LEFT_FILE,
    volumeMounts: [...mounts, ...(image ? [PASSWD_MOUNT] : [])],
  };
}

/** An init container with the agent's resources adds nothing to those of the Pod. */
function buildLimits(settings: JobSettings) {
  return {
    resources: {
      requests: { cpu: settings.cpuRequest, memory: settings.memoryRequest },
      limits: { cpu: settings.cpuLimit, memory: settings.memoryLimit },
    },
    securityContext: CONTAINER_SECURITY,
  };
}

interface MountedVolume {
  readonly path: string;
  readonly readOnly?: true;
  readonly volume: { readonly name: string; readonly [source: string]: unknown };
}

function buildVolumes(jobSpec: JobSpec, { workspaceSize }: JobSettings): MountedVolume[] {
  const { CONFIG_DIR, WORKSPACE_DIR, STATE_DIR, GIT_SECRETS_DIR } = JOB_PATHS;
  const empty = { emptyDir: { sizeLimit: workspaceSize } };
  const workspace = jobSpec.workspace ? { persistentVolumeClaim: { claimName: jobSpec.workspace } } : empty;
  return [
    {
      path: CONFIG_DIR,
      readOnly: true,
      // Executable, because the agent starts its hooks by file name.
      volume: { name: 'config', configMap: { name: jobSpec.name, defaultMode: 0o555 } },
    },
    { path: WORKSPACE_DIR, volume: { name: WORKSPACE, ...workspace } },
    { path: STATE_DIR, volume: { name: 'state', ...empty } },
    { path: HOME, volume: { name: 'home', ...empty } },
    { path: '/tmp', volume: { name: 'tmp', ...empty } },
    { path: '/var/tmp', volume: { name: 'var-tmp', ...empty } },
    ...(jobSpec.image ? [{ path: AGENT_DIR, readOnly: true as const, volume: { name: COPY_AGENT, ...empty } }] : []),
    ...jobSpec.gitSecrets.map((secretName, index) => ({
      path: `${GIT_SECRETS_DIR}/${secretName}`,
      readOnly: true as const,
      // Optional, because the run's own token may be enough. If both are missing, the output of the run says so.
      volume: { name: `git-${index}`, secret: { secretName, defaultMode: 0o400, optional: true } },
    })),
  ];
}

/** Metadata of an object that belongs to a job and is deleted with it. @param uid of the Job */
export function buildOwnedMetadata(jobSpec: JobSpec, uid: string) {
  const { name } = jobSpec;
  const owner = { apiVersion: 'batch/v1', kind: 'Job', name, uid, controller: true };
  return { name, labels: buildLabels(jobSpec), ownerReferences: [owner] };
}

/** Returns the ConfigMap and the Secret that the Pod of a job reads. */
export function buildContentManifests(jobSpec: JobSpec, uid: string) {
  const { files, authorities, secrets, image } = jobSpec;
  const data = {
    ...files,
    ...(authorities && { [CA_BUNDLE_FILE]: authorities }),
    ...(image && buildPasswdFile(USER_ID, HOME)),
  };
  const common = { apiVersion: 'v1', metadata: buildOwnedMetadata(jobSpec, uid) };
  return {
    configMap: { ...common, kind: 'ConfigMap', immutable: true, data },
    secret: { ...common, kind: 'Secret', immutable: true, stringData: secrets },
  };
}

/** Outlives its Job, so that the next run on the same branch continues with the files of this one. */
export function buildClaimManifest(workspace: string, { workspaceSize, storageClass }: JobSettings) {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: workspace, labels: { 'app.kubernetes.io/managed-by': 'mindmesh' } },
    spec: {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: workspaceSize } },
      ...omitUndefined({ storageClassName: storageClass }),
    },
  };
}
