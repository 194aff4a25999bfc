import { NameResolver } from '#operator/names/name-resolver.ts';
import type { NamingFields } from '#protocols/api/naming-fields.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';

/** Lets requests name repositories, issues and pull requests as their forge shows them. */
export function withResolvedNames(api: OperatorApi, tables: Tables): OperatorApi {
  const names = new NameResolver(tables);
  const resolving =
    <Request extends NamingFields, Rest extends unknown[], Answer>(
      handler: (request: Request, ...rest: Rest) => Promise<Answer>,
    ) =>
    async (request: Request, ...rest: Rest): Promise<Answer> =>
      handler(await names.resolve(request), ...rest);
  return {
    ...api,
    resolveNames: (filter) => names.resolve(filter),
    events: resolving(api.events),
    subjects: resolving(api.subjects),
    overview: resolving(api.overview),
    audit: resolving(api.audit),
    auditFeed: resolving(api.auditFeed),
    effects: resolving(api.effects),
    conversations: resolving(api.conversations),
    lessons: resolving(api.lessons),
    locks: resolving(api.locks),
    usage: resolving(api.usage),
    approve: resolving(api.approve),
    retryReview: resolving(api.retryReview),
    subject: async (typed) => {
      const request = await names.resolve(typed);
      try {
        return await api.subject(request);
      } catch (error) {
        const fix = hasCode(error, 'not-found') && (await names.suggestFix(request.subject));
        throw fix ? new MeshError('not-found', { what: 'event about', id: request.subject }, { fix }) : error;
      }
    },
  };
}
