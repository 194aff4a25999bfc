import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { asObject } from '#lib/json.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { type ClusterReader, formatKind } from '#roles/ports/node-tools.ts';
import type { KubeRequest } from './client.ts';
import { KubeClusterReader } from './cluster-reader.ts';

const SAMPLE_FILE = join(import.meta.dirname, '../../../templates/samples/incident.json');

const SampleIncidentSchema = z.object({
  /** As Alertmanager sends it. */
  notification: z.looseObject({ groupLabels: z.object({ alertname: z.string() }) }),
  /** By kind, as `deployments.apps`. They all belong to one workload, so no selector would omit one. */
  objects: z.record(z.string(), z.array(z.record(z.string(), z.unknown()))),
  /** Of every Pod. */
  log: z.string(),
});

/** Returns the incident of the demo. Its times are written like `{5 min ago}`, so that it has always just started. */
export async function loadSampleIncident(): Promise<z.infer<typeof SampleIncidentSchema>> {
  const now = Date.now();
  const toTime = (_: string, minutes: string) => new Date(now - Number(minutes) * MINUTE_MS).toISOString();
  const text = await readFile(SAMPLE_FILE, 'utf8');
  return SampleIncidentSchema.parse(JSON.parse(text.replace(/\{(\d+) min ago\}/g, toTime)));
}

/** Returns the cluster in which the sample alert fires. It needs neither a kubeconfig nor a network. */
export async function loadSampleCluster(): Promise<ClusterReader> {
  const { objects, log } = await loadSampleIncident();
  const read = async ({ resource, name }: KubeRequest): Promise<unknown> => {
    const items = objects[typeof resource === 'string' ? resource : formatKind(resource)] ?? [];
    return name ? items.find(({ metadata }) => asObject(metadata).name === name) : { metadata: {}, items };
  };
  async function* stream(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(log);
  }
  return new KubeClusterReader({ namespaces: [] }, { connect: async () => ({ read, stream }) });
}
