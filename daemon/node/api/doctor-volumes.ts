import * as z from 'zod';
import { assertNoFailures, CheckFailure } from '#operator/doctor.ts';
import type { KubeClient } from '../../adapters/kube/client.ts';

const PodVolumesSchema = z.object({
  spec: z.object({
    containers: z.array(
      z.object({ volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string() })).default([]) }),
    ),
    volumes: z
      .array(z.looseObject({ name: z.string(), persistentVolumeClaim: z.object({ claimName: z.string() }).optional() }))
      .default([]),
  }),
});

const StorageClassSchema = z.object({
  metadata: z.object({ name: z.string(), annotations: z.record(z.string(), z.string()).default({}) }),
});

const DEFAULT_CLASS_ANNOTATIONS = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
];

/** Awaits all findings, so that a problem with one volume does not hide that of the other. */
export async function joinFindings(findings: readonly Promise<string>[]): Promise<string> {
  const results = await Promise.allSettled(findings);
  assertNoFailures(results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : [])));
  return (await Promise.all(findings)).join('; ');
}

/** Checks whether the data directory outlives the Pod. */
export function checkStoreVolume(pod: unknown, dataDir: string): string {
  const { containers, volumes } = PodVolumesSchema.parse(pod).spec;
  const [mount] = containers
    .flatMap(({ volumeMounts }) => volumeMounts)
    .filter(({ mountPath }) => `${dataDir}/`.startsWith(mountPath.replace(/\/?$/, '/')))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length);
  const volume = volumes.find(({ name }) => name === mount?.name);
  const claim = volume?.persistentVolumeClaim?.claimName;
  if (claim !== undefined) return `the store is on the PersistentVolumeClaim ${claim}`;
  const type = Object.keys(volume ?? {}).find((key) => key !== 'name');
  const fix = 'Move the store to a PersistentVolumeClaim (docs/kubernetes.md#move-to-volumes).';
  if (type === undefined) throw new CheckFailure('the store is not on a volume, so a restart erases it', fix);
  if (type === 'emptyDir' || type === 'ephemeral') {
    throw new CheckFailure(`the store is on an ${type} volume, which a drain erases`, fix);
  }
  throw new CheckFailure(
    `the store is on a volume of the type ${type}, which may not follow the Pod after a drain`,
    fix,
  );
}

/** @param wanted undefined for the default class */
export async function checkStorageClass(client: KubeClient, wanted: string | undefined): Promise<string> {
  const classes = (await client.list({ resource: 'storageclasses' }, StorageClassSchema)).map(
    ({ metadata }) => metadata,
  );
  const found = classes.find(({ name, annotations }) =>
    wanted === undefined ? DEFAULT_CLASS_ANNOTATIONS.some((key) => annotations[key] === 'true') : name === wanted,
  );
  if (found !== undefined) return `code runs use the StorageClass ${found.name}`;
  throw new CheckFailure(
    `there is no ${wanted === undefined ? 'default StorageClass' : `StorageClass ${wanted}`} for the workspaces of code runs`,
    classes.length === 0
      ? 'Install a provisioner with a default StorageClass, such as local-path-provisioner. Talos does not include one.'
      : `Set jobs.storageClass to one of: ${classes.map(({ name }) => name).join(', ')}.`,
  );
}
