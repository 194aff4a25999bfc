import { dirname, resolve } from 'node:path';
import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { Entry } from './files.ts';

// https://kubernetes.io/docs/reference/config-api/kubeconfig.v1/

/** Go reads null, an empty string and a missing key alike. */
const Text = z
  .string()
  .nullish()
  .transform((text) => text || undefined);
/** kubectl reads YAML 1.1, in which `yes` and `off` are booleans. */
const Flag = z
  .union([z.boolean(), z.stringbool()], 'expected true or false')
  .nullish()
  .transform((flag) => flag ?? false);

function listOf<Item extends z.ZodType>(item: Item) {
  return z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);
}

const ContextSchema = z.object({ cluster: Text, user: Text, namespace: Text });

const ClusterSchema = z.object({
  server: Text,
  'tls-server-name': Text,
  'insecure-skip-tls-verify': Flag,
  'certificate-authority': Text,
  'certificate-authority-data': Text,
  'proxy-url': Text,
  'disable-compression': Flag,
  extensions: listOf(z.object({ name: Text, extension: z.unknown().optional() })),
});

const PluginSchema = z.object({
  apiVersion: Text,
  command: z.string().min(1),
  args: listOf(z.string()),
  env: listOf(z.object({ name: z.string().min(1), value: Text })),
  installHint: Text,
  provideClusterInfo: Flag,
  interactiveMode: Text,
});

const UserSchema = z.object({
  'client-certificate': Text,
  'client-certificate-data': Text,
  'client-key': Text,
  'client-key-data': Text,
  token: Text,
  tokenFile: Text,
  username: Text,
  password: Text,
  as: Text,
  'as-uid': Text,
  'as-groups': listOf(z.string()),
  'as-user-extra': z.record(z.string(), listOf(z.string())).nullish(),
  'auth-provider': z.object({ name: z.string(), config: z.object({ 'id-token': Text }).nullish() }).nullish(),
  exec: PluginSchema.nullish(),
});

/** The fields of an entry, under the names that the kubeconfig gives them. */
type Parsed<Schema extends z.ZodType> = Readonly<z.output<Schema>> & { readonly entry: Entry };
export type Cluster = Parsed<typeof ClusterSchema>;
export type User = Parsed<typeof UserSchema>;
export type Plugin = z.output<typeof PluginSchema>;

export function parseContext(entry: Entry): Parsed<typeof ContextSchema> {
  return parseEntry(ContextSchema, entry);
}

export function parseCluster(entry: Entry): Cluster {
  return parseEntry(ClusterSchema, entry);
}

export function parseUser(entry: Entry): User {
  return parseEntry(UserSchema, entry);
}

/** A relative path starts at the kubeconfig that names it. */
export function resolveEntryPath({ file }: Entry, path: string): string {
  return resolve(dirname(file), path);
}

/** Names the field, its entry and its file. Never pass the value, which may be a credential. */
export function fieldError(entry: Entry, field: string, problem: string, fix?: string): MeshError {
  const { kind, name, file } = entry;
  return new MeshError(
    'cluster-unknown',
    { problem: `${field} of the ${kind} ${name} in ${file} ${problem}` },
    { fix: fix ?? `Correct ${field} in that file, or choose another context.` },
  );
}

function parseEntry<Fields extends object>(schema: z.ZodType<Fields>, entry: Entry) {
  const { data, error } = schema.safeParse(entry.fields);
  if (data !== undefined) return { ...data, entry };
  const [issue] = error?.issues ?? [];
  const problem = `is invalid: ${issue?.message.replace('Invalid input: ', '')}`;
  throw fieldError(entry, issue?.path.join('.') || entry.kind, problem);
}
