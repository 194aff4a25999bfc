import * as z from 'zod';

/** Both become part of a path, so neither may contain a slash or begin with a dot. */
export const NamespaceSchema = z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/);
export const NameSchema = z.string().regex(/^[a-z0-9][a-z0-9.-]{0,252}$/);
/** Names of roles may have colons and capitals. */
export const ObjectNameSchema = z.string().regex(/^[A-Za-z0-9][\w.:@-]{0,252}$/);

/** Also takes `Pod` and `pod`, which models know from kubectl. */
export function defineKindSchema<const K extends string>(kinds: readonly [K, ...K[]]) {
  const normalize = (text: string) => kinds.find((kind) => [text, `${text}s`].includes(kind)) ?? text;
  return z.preprocess((kind) => (typeof kind === 'string' ? normalize(kind.toLowerCase()) : kind), z.enum(kinds));
}
