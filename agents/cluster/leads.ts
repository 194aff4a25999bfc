import * as z from 'zod';
import { formatTime } from '../context/tools/node-tool.ts';
import { NameSchema, NamespaceSchema } from './arguments.ts';
import { defineKubeTool } from './kube-tool.ts';
import { findLeads, MAX_LEAD_NAMESPACES } from './leads/find.ts';
import { formatLeads, LeadsSchema } from './leads/lead.ts';
import { RolloutFieldsSchema } from './rollouts/rollout.ts';

export const MAX_FOCUS = { namespaces: MAX_LEAD_NAMESPACES, names: 50 } as const;

/** The fields of a result of `kube_leads`. `rollouts` are those of the workload `rolledOut`. */
export const LeadFieldsSchema = LeadsSchema.extend({
  rollouts: RolloutFieldsSchema.optional(),
  rolledOut: z.string().optional(),
});

export const KUBE_LEADS = defineKubeTool({
  label: 'KUBERNETES',
  description: 'Lists what is abnormal in Kubernetes, the most likely cause first, with its evidence. Start here.',
  arguments: z.strictObject({
    namespaces: z.array(NamespaceSchema).max(MAX_FOCUS.namespaces).optional().describe('Default: all.'),
    names: z.array(NameSchema).max(MAX_FOCUS.names).optional().describe('Objects to rank first.'),
  }),
  run: async (focus, { cluster, signal, now, alertedNamespaces }) => {
    const leads = await findLeads({ ...focus, alertedNamespaces }, { cluster, signal, now: now() });
    return { lines: formatLeads(leads), fields: leads, notes: [`The current time is ${formatTime(now())}.`] };
  },
});
