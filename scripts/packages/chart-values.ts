import * as z from 'zod';
import { ExposeSchema, LayoutSchema } from '../../daemon/cli/commands/org/layout.ts';

const text = z.string();
/** Helm reads `off` and `no` in a file as false. */
const off = z.literal(false).nullable();
const mapping = z.record(text, z.unknown());

/** Helm rejects values that do not match. Unknown top-level keys are allowed, because a parent chart adds its own. */
export const ChartValuesSchema = z
  .looseObject({
    image: text,
    profile: LayoutSchema.shape.profile.nullable(),
    namespaces: z.strictObject(LayoutSchema.shape.namespaces.shape).partial(),
    volumes: z.strictObject({ enabled: z.boolean(), size: text, storageClass: text }).partial(),
    keys: z.record(text.regex(/^[\w.-]+$/), text),
    org: z.strictObject({ issuer: text, partners: text, invite: text }).partial(),
    expose: z
      .strictObject({ address: ExposeSchema.shape.address.or(z.literal('')).or(off), type: ExposeSchema.shape.type })
      .partial(),
    tailnet: z.strictObject({ authKey: text, loginServer: text }).partial(),
    // Two Pods cannot be the same machine of a tailnet.
    replicas: z.object({ 'mindmesh-border': z.int().min(0).max(1).optional() }).catchall(z.int().min(0)),
    resources: z.record(text, z.strictObject({ requests: mapping, limits: mapping }).partial()),
    generals: z.record(text, z.record(text, text)),
    ingress: z
      .strictObject({
        enabled: z.boolean(),
        className: text,
        annotations: z.record(text, text),
        hosts: z.strictObject({ webhooks: text.or(off), orchestrator: text.or(off) }).partial(),
        tlsSecret: text,
      })
      .partial(),
    agentEgress: z.array(mapping),
  })
  .partial();
