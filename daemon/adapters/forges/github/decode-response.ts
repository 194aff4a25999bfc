import type * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import { describeZodError } from '#protocols/zod-error.ts';

/** Validates the data of a response. @throws MeshError `github-nonsense` */
export function decodeResponse<T>(schema: z.ZodType<T>, { data }: { readonly data: unknown }, request: string): T {
  const parsed = schema.safeParse(data);
  if (parsed.success) return parsed.data;
  throw new MeshError('github-nonsense', { request, problem: describeZodError(parsed.error) });
}
