import * as z from 'zod';
import type { KubeClient } from './client.ts';
import { ignoreKubeStatus } from './cluster-errors.ts';

const SecretSchema = z.object({ data: z.record(z.string(), z.string()).default({}) });

/** Returns no values if the Secret does not exist. @throws MeshError `cluster-refused`, `cluster-unavailable` */
export async function readSecret(
  name: string,
  client: KubeClient,
  signal: AbortSignal,
): Promise<Record<string, string>> {
  const secret = await ignoreKubeStatus(404, client.read({ resource: 'secrets', name, signal }));
  const entries = Object.entries(SecretSchema.parse(secret ?? {}).data);
  return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
}
