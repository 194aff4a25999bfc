import { JOB_PATHS, type JobName } from '#roles/ports/runs/jobs.ts';

/** The settings of the editor that runs beside an agent. */
export interface EditorSettings {
  readonly enabled: 'off' | 'on';
  readonly image: string;
  readonly memoryLimit: string;
}

/** Name of the container and of its port. */
export const EDITOR = 'editor';
export const EDITOR_PORT = 8443;
const PASSWORD_KEY = 'password';

/** The password has a Secret of its own, so that the agent does not receive it. */
export function editorSecretName(job: JobName): string {
  return `${job}-${EDITOR}`;
}

/**
 * Small, because an editor needs CPU and memory only while someone uses it. On a full machine it is guaranteed no more
 * than this.
 */
const RESOURCE_REQUESTS = { cpu: '50m', memory: '128Mi' };

/**
 * Returns the editor as a native sidecar (https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/): it
 * starts before the agent, is stopped with it, and does not affect the result of the job. It sees the repositories but
 * no key or token of the run.
 * @param mounts volumes of the container
 */
export function buildEditorContainer(job: JobName, { image, memoryLimit }: EditorSettings, mounts: readonly object[]) {
  return {
    name: EDITOR,
    image,
    restartPolicy: 'Always',
    command: [
      'code-server',
      '--bind-addr',
      `0.0.0.0:${EDITOR_PORT}`,
      '--auth',
      'password',
      // Browsers send cookies to every port of an address, so without the suffix two editors would end each other's
      // sessions.
      '--cookie-suffix',
      job,
      '--disable-telemetry',
      '--disable-update-check',
      '--disable-getting-started-override',
      JOB_PATHS.WORKSPACE_DIR,
    ],
    env: [
      { name: 'HOME', value: EDITOR_HOME },
      { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: editorSecretName(job), key: PASSWORD_KEY } } },
    ],
    ports: [{ name: EDITOR, containerPort: EDITOR_PORT }],
    resources: { requests: RESOURCE_REQUESTS, limits: { cpu: '1', memory: memoryLimit } },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
    volumeMounts: mounts,
  };
}

const EDITOR_HOME = '/home/editor';

/** Directories that the editor writes to, besides the workspace. The agent's are separate because they hold keys. */
export const EDITOR_DIRS = [
  { name: 'editor-home', mountPath: EDITOR_HOME },
  { name: 'editor-tmp', mountPath: '/tmp' },
] as const;

/** @param metadata metadata of objects that the Job owns: name, labels, owner */
export function buildEditorManifests(
  metadata: { readonly name: JobName; readonly labels: Readonly<Record<string, string>> },
  password: string,
) {
  return {
    secret: {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { ...metadata, name: editorSecretName(metadata.name) },
      immutable: true,
      stringData: { [PASSWORD_KEY]: password },
    },
    service: {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { selector: metadata.labels, ports: [{ name: EDITOR, port: EDITOR_PORT }] },
    },
  };
}
