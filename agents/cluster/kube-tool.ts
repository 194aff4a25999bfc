import { hasCode, MeshError } from '#protocols/errors.ts';
import type { ClusterReader } from '#roles/ports/node-tools.ts';
import { defineNodeTool, NOT_SERVED, type NodeToolContext, type NodeToolOptions } from '../context/tools/node-tool.ts';
import type { Tool } from '../context/tools/tool.ts';
import { MaskedReader } from './masking/masked-reader.ts';
import { WITHHELD_NOTE } from './withhold.ts';

/** Defines a tool that reads Kubernetes. Its results and failures name the cluster, which may not be the alert's. */
export function defineKubeTool<A>({ run, ...spec }: NodeToolOptions<A, { readonly cluster: MaskedReader }>): Tool {
  const options: NodeToolOptions<A> = {
    ...spec,
    run: async (args, context) => {
      const { cluster, by, signal, redact, withheldNote = WITHHELD_NOTE } = context;
      if (!(cluster instanceof MaskedReader)) return NOT_SERVED;
      const report = await run(args, { ...context, cluster }).catch((error: unknown) => {
        const name = nameCluster(cluster, by.cluster);
        if (name === undefined || !hasCode(error, 'tool-failed')) throw error;
        const { service = '', key = '', problem } = error.facts;
        throw new MeshError('tool-failed', { service, key, problem: `${problem} (cluster: ${name})` });
      });
      const name = nameCluster(cluster, by.cluster);
      if ('refusal' in report) return report;
      await cluster.learnSecrets(signal);
      // A note may quote the reason why something could not be read.
      const notes = (report.notes ?? []).map((note) => (note === WITHHELD_NOTE ? withheldNote : redact(note)));
      return { ...report, notes: name === undefined ? notes : [...notes, `Cluster: ${name}.`] };
    },
  };
  return defineNodeTool(options, withMaskedReader);
}

function withMaskedReader(context: NodeToolContext): NodeToolContext {
  const { redact, readsLogs = false } = context;
  const cluster = context.cluster && new MaskedReader(context.cluster, { redact, readsLogs });
  return cluster ? { ...context, cluster, redact: cluster.redact } : context;
}

function nameCluster({ location }: ClusterReader, ownCluster: string): string | undefined {
  if (location === 'pod') return ownCluster;
  return location && `kubeconfig context ${location.context} at ${location.host}, read by a node of ${ownCluster}`;
}
