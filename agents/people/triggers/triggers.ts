import { hasTrait } from '#protocols/generals.ts';
import type { DistributionRecord, MeshRecord } from '#protocols/records/record.ts';
import { isProposalOutput, isProposalText } from '#protocols/work/proposal.ts';
import type { DefinedCommand, Withheld } from '#protocols/work/triggers.ts';
import type { Advice, Adviser, DecisionDraft } from '#roles/orchestrator/adviser.ts';
import type { Demand } from '#roles/orchestrator/routing/demand.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import {
  isByWriter,
  isCommandComment,
  isOnlyCommands,
  listCommandWords,
  listEventCommands,
} from '#roles/policy/commands.ts';
import { answersComment } from '#roles/policy/definitions/comments.ts';
import { matchesEvent } from '#roles/policy/definitions/rule.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getPermissionLookup } from '#roles/replica/queries/permissions.ts';
import { isAboutOpenPull } from '../../context/prompts/subject.ts';
import { findShare, HourlyStarts } from './hourly-starts.ts';
import { isMeshWork } from './mesh-work.ts';

/** Decides whether an event may start the Markdown generals that it is routed to (T13). */
export class Triggers implements Adviser {
  readonly #approvers: ApproverOptions;
  readonly #tables: Tables;
  readonly #starts: HourlyStarts;

  constructor(approvers: ApproverOptions, { tables, runtime }: { tables: Tables; runtime: Pick<Runtime, 'wall'> }) {
    this.#approvers = approvers;
    this.#tables = tables;
    this.#starts = new HourlyStarts(() => runtime.wall());
  }

  start(): Promise<void> {
    return this.#starts.load(this.#tables);
  }

  onDecided(decision: DistributionRecord): void {
    this.#starts.add(decision);
  }

  onRecord(record: MeshRecord): undefined {
    if (record.type === 'distribution') this.#starts.add(record);
  }

  decide(draft: DecisionDraft): Advice | undefined {
    const { event, routing, standing, table } = draft;
    // An operator, a schedule or a question chose the generals, and those have their own limits.
    if (table.generals.size === 0 || event.data.asked?.generals?.length) return undefined;
    const commands = isCommandComment(event) && this.#isByWriter(draft) ? listCommands(draft) : [];
    const routed = routing.demands.map(({ general }) => general);
    const limited = routed.filter((general) => isLimited(general, draft));
    const withheld = routed.flatMap((general) => this.#findObstacle(general, draft) ?? []);
    const isStarted = (name: string) => !withheld.some(({ general }) => general === name);
    const generals = limited.filter(isStarted);
    const { share, cause } = findShare(event, standing.trust);
    const demands = omitProductOwner(draft, commands).filter(({ general }) => isStarted(general));
    return {
      routing: { ...routing, demands },
      ...(commands.length > 0 && { commands }),
      ...(withheld.length > 0 && { withheld }),
      ...(generals.length > 0 && { counted: { generals, share, cause } }),
    };
  }

  #findObstacle(general: string, draft: DecisionDraft): Withheld | undefined {
    if (skipsOwnIssue(general, draft)) return { general, reason: 'loop' };
    if (!isLimited(general, draft)) return undefined;
    const { event, standing, table } = draft;
    const { manifest, command } = table.generals.get(general) ?? {};
    const acts = command !== undefined || isProposalOutput(manifest?.output);
    if (acts && isMeshWork(event, this.#tables, this.#approvers)) return { general, reason: 'loop' };
    // Approving one brief must not rewrite another.
    if (acts && command === undefined && isOnlyCommands(event.data.comment?.body ?? ''))
      return { general, reason: 'command' };
    if (command !== undefined && listCommandWords(event).includes(command) && !this.#isByWriter(draft))
      return { general, reason: 'permission' };
    const { limit, ...share } = findShare(event, standing.trust);
    const isReplay = event.causationid !== undefined;
    return isReplay || this.#starts.countOthers(general, share) < limit
      ? undefined
      : { general, reason: 'limit', limit };
  }

  #isByWriter({ event }: DecisionDraft): boolean {
    return isByWriter(event, this.#approvers, getPermissionLookup(event.id, this.#tables)?.permission);
  }
}

/** The text of the mesh's own issue needs no answer. People's comments and labels on it still count. */
function skipsOwnIssue(general: string, { event: { kind, hops, data }, table }: DecisionDraft): boolean {
  if (hops === 0 || (kind !== 'issue_opened' && kind !== 'issue_updated')) return false;
  // Built-in triage still labels the issues of alerts, and the parts of a split issue.
  return table.generals.has(general) || (hasTrait(general, 'sorts-issues') && isProposalText(data.issue?.body ?? ''));
}

function isLimited(general: string, { event, table }: DecisionDraft): boolean {
  const defined = table.generals.get(general);
  if (defined === undefined) return false;
  const { manifest, command } = defined;
  if (command !== undefined || isProposalOutput(manifest.output)) return true;
  // Other comments are answered without a limit.
  return isAboutOpenPull(event) && answersComment(event, manifest.output, command);
}

/** The decision lists them, because the node that replies may not have the files. */
function listCommands({ event, standing, table }: DecisionDraft): DefinedCommand[] {
  return [...table.generals].flatMap(([general, { manifest, command: name }]) => {
    if (name === undefined) return [];
    const applies = table.routes.some(
      ({ generals, match: { command, ...others } }) =>
        command === name && generals.includes(general) && matchesEvent(others, event, standing),
    );
    return { name, general, title: manifest.title, applies: applies && manifest.trust.includes(standing.trust) };
  });
}

/** A general's command does not answer the product owner's questions. */
function omitProductOwner({ event, routing }: DecisionDraft, commands: readonly DefinedCommand[]): readonly Demand[] {
  const words = commands.length === 0 ? [] : listCommandWords(event);
  const isForOthers = commands.some(({ name }) => words.includes(name)) && listEventCommands(event).length === 0;
  return routing.demands.filter(({ general }) => !isForOthers || !hasTrait(general, 'refines-issues'));
}
