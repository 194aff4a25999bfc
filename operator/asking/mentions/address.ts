import type { AskRequest } from '#protocols/api/ask.ts';
import { hasCode } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { type DirectoryFacts, listAddressees } from '#roles/policy/asking/directory.ts';
import { resolveRequest } from '../ask.ts';

/** Only at the start, because a pasted log may contain the same words. */
const ADDRESS_WORD = /^[\s,:]*(cluster|general)[:=] ?([^\s,:]+(?:,[^\s,:]+)*)/i;
/** Addresses as code, in bold or in italics. */
const FORMATTED_ADDRESS = /^[\s,:]*([`*_])((?:cluster|general)[:=]\S+?(?: (?:cluster|general)[:=]\S+?)?)\1(?![^\s,:])/i;

/** Splits a text like `cluster:eu,us general:security why …` into the question and who answers it. */
export function parseAddress(typed: string): Omit<AskRequest, 'by' | 'partner'> {
  const text = typed.replace(FORMATTED_ADDRESS, '$2');
  const match = ADDRESS_WORD.exec(text);
  if (match === null) return { question: text.replace(/^[\s,:]+/, '') };
  const [all, word = '', written = ''] = match;
  const names = written.replaceAll('`', '');
  const rest = parseAddress(text.slice(all.length));
  if (word.toLowerCase() === 'general') return { ...rest, general: names };
  return { ...rest, clusters: [...names.split(','), ...(rest.clusters ?? [])] };
}

/**
 * Finds who answers. A mention cannot be repeated by a program, so if nobody can be asked now, it waits for a node that
 * is down.
 * @throws MeshError `nobody-to-ask`
 */
export function resolveWaiting(request: AskRequest, self: NodeCard, facts: DirectoryFacts) {
  try {
    return resolveRequest(request, self, listAddressees(facts));
  } catch (error) {
    if (!hasCode(error, 'nobody-to-ask')) throw error;
    const all = listAddressees(facts).filter(({ general, cluster = '' }) => !facts.isDisabled(cluster, general));
    return resolveRequest(
      request,
      self,
      all.map((each) => ({ ...each, obstacle: undefined })),
    );
  }
}
