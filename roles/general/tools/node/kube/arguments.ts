import * as z from 'zod';

/** Both become part of a path, so neither may contain a slash or begin with a dot. */
export const NamespaceSchema = z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/);
export const NameSchema = z.string().regex(/^[a-z0-9][a-z0-9.-]{0,252}$/);

const SHORT_NAMES: Readonly<Record<string, string>> = {
  pvc: 'persistentvolumeclaims',
  hpa: 'horizontalpodautoscalers',
};

/** Also takes `Pod`, `pod` and `pvc`, which models know from kubectl. */
export function defineKindSchema<const K extends string>(kinds: readonly [K, ...K[]]) {
  const normalize = (text: string) =>
    kinds.find((kind) => [text, `${text}s`, `${text}es`, SHORT_NAMES[text]].includes(kind)) ?? text;
  return z.preprocess((kind) => (typeof kind === 'string' ? normalize(kind.toLowerCase()) : kind), z.enum(kinds));
}
