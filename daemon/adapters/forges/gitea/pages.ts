import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { RestApi } from '../shared/rest.ts';

export const MAX_PAGES = 1_000;
const MAX_PAGE_SIZE = 100;
const SettingsSchema = z.object({ max_response_items: z.int().positive() });
const pageSizes = new WeakMap<RestApi, number>();

/** Gitea silently caps the page size. The limit is requested once per client. */
export async function readPageSize(api: RestApi, signal = new AbortController().signal): Promise<number> {
  const size =
    pageSizes.get(api) ?? (await api.fetchOne('GET /settings/api', {}, SettingsSchema, signal)).max_response_items;
  pageSizes.set(api, size);
  return Math.min(size, MAX_PAGE_SIZE);
}

export function toTooManyPagesError(request: string): MeshError {
  const fix =
    'mindmesh cannot read a list this long. Raise [api] MAX_RESPONSE_ITEMS on the Gitea server to 100. If the list is short, check that no proxy drops the `page` parameter.';
  return new MeshError('gitea-nonsense', { request, problem: `the list has more than ${MAX_PAGES} pages` }, { fix });
}
