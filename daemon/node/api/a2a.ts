import { buildMeshCard } from '#operator/agent-card.ts';
import { ask } from '#operator/asking/ask.ts';
import { digestHalf, fitQuotes, HALF_ID_CHARS, loadConversation, quoteEvent } from '#operator/asking/conversation.ts';
import { hasCode } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import { buildQuestionId, isQuestionSubject } from '#protocols/work/question.ts';
import { listAddressees } from '#roles/policy/asking/directory.ts';
import { loadDirectoryFacts } from '#roles/replica/queries/questions.ts';
import { assertRole } from '../../web/http/auth/caller.ts';
import type { A2aApi } from '../../web/http/routes/a2a.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';
import type { Core } from '../core.ts';

/** A response names its question as the context, unless the client has chosen one. */
const OWN_CONTEXT = new RegExp(`^question:([0-9a-f]{${HALF_ID_CHARS}})[0-9a-f]{${HALF_ID_CHARS}}$`);

/** Exposes questions over A2A, with the roles and the audit of the operator API. */
export function composeA2a(api: OperatorApi, core: Core): A2aApi {
  const parts = { journal: core.replica, tables: core.store.tables, roster: core.roster, runtime: core.runtime };
  const find = async (id: string) => {
    const view = isQuestionSubject(id) ? await api.explain(id).catch(ignoreNotFound) : undefined;
    // `explain` also accepts abbreviations.
    return view?.eventId === id && view.command === undefined ? view : undefined;
  };
  return {
    card: async (_, url) =>
      buildMeshCard(core.card, listAddressees(await loadDirectoryFacts(core.card.org, parts)), url),
    questions: (caller) => ({
      find,
      ask: async (given, key, context) => {
        assertRole(caller, 'operator');
        core.store.damage.assertNone();
        const request = { ...given, by: caller.name };
        const digest = computeDigest([JSON.stringify([key, request])], 2 * HALF_ID_CHARS);
        // Clients choose simple names, so each token has its own.
        const conversation = context && (OWN_CONTEXT.exec(context)?.[1] ?? digestHalf(caller.name, context));
        const unique = conversation + digest.slice(conversation.length);
        if ((await find(buildQuestionId(unique))) === undefined) {
          const questions = conversation ? await loadConversation(conversation, parts) : [];
          const answer = await ask(request, core.card, parts, {
            unique,
            earlier: fitQuotes(questions.flatMap(quoteEvent)),
          });
          await api.onAction?.({ name: 'ask', by: caller.name, request, answer });
        }
        return buildQuestionId(unique);
      },
      cancel: async (id) => {
        assertRole(caller, 'operator');
        const request = { id, order: 'cancel', by: caller.name } as const;
        const answer = await api.orderSession(request).catch(ignoreNotFound);
        if (answer !== undefined) await api.onAction?.({ name: 'orderSession', by: caller.name, request, answer });
        return answer !== undefined;
      },
    }),
  };
}

function ignoreNotFound(error: unknown): undefined {
  if (!hasCode(error, 'not-found')) throw error;
}
