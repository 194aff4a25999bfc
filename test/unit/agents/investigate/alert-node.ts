import assert from 'node:assert/strict';
import { IssueBodySchema } from '../../../../protocols/effects/effect-bodies.ts';
import { parseEffectKey, withMarker } from '../../../../protocols/effects/marker.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import type { Result } from '../../../../protocols/work/result.ts';
import type { EffectAdapters } from '../../../../roles/ports/effects.ts';
import type { Forge, ForgeIssue } from '../../../../roles/ports/forge/forge.ts';
import { loadEventHistory } from '../../../../roles/replica/queries/event-histories.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { OutsideWorld } from '../../../fakes/effect-world.ts';
import { type BootOptions, bootGeneral, type GeneralNode, OWNER, offerOf, until } from '../../../fakes/general-node.ts';
import { type ForgeContent, MemoryForge } from '../../../fakes/memory-forge.ts';

export const TRIAGE = 'triage-general';

/** The issues of a forge, in which only repositories whose name ends with `-site` are public. */
export class IssueForge {
  readonly issues = new Map<number, ForgeIssue>();
  readonly comments = new OutsideWorld();
  isDown = false;
  #count = 0;

  change(number: number, change: Partial<ForgeIssue>): void {
    this.issues.set(number, { ...(this.issues.get(number) ?? assert.fail(`no issue ${number}`)), ...change });
  }

  forge(content: ForgeContent = {}): Forge {
    return Object.assign(new MemoryForge(content), {
      isPrivate: async ({ repository }: { repository: string }) => {
        if (this.isDown) throw new Error('the forge is down');
        return !repository.endsWith('-site');
      },
      issue: async ({ number }: { number: number }) => {
        const issue = this.issues.get(number);
        if (issue === undefined) throw new MeshError('github-not-found', { request: 'GET', problem: 'Not Found' });
        return issue;
      },
    });
  }

  adapters(): EffectAdapters {
    return {
      comment: this.comments.adapter(),
      issue: {
        class: 'converging',
        list: async (_target, key) =>
          [...this.issues.values()]
            .filter(({ body }) => parseEffectKey(body) === key)
            .map((each) => ({ id: `${each.number}` })),
        write: async (target, marker, body) => {
          const { title, text } = IssueBodySchema.parse(body);
          const [repository, number] = [String(target.repository), ++this.#count];
          const url = `https://forge.test/${repository}/issues/${number}`;
          const by = { author: 'mesh-bot', association: 'NONE', labels: [], isPullRequest: false };
          this.issues.set(number, {
            repository,
            number,
            title,
            body: withMarker(text, marker),
            state: 'open',
            url,
            ...by,
          });
          return { id: `${number}`, url };
        },
        remove: async (_target, id) => void this.issues.delete(Number(id)),
      },
    };
  }
}

/** Starts the triage and priority generals of the cluster `eu`, on a node with tools. */
export async function bootInvestigator(options: BootOptions = {}): Promise<GeneralNode> {
  const card = cardOf('node', { cluster: 'eu', tools: ['kubernetes'], offers: [TRIAGE, 'priority-general'] });
  const node = await bootGeneral({ card, ...options });
  await node.general.start();
  return node;
}

let numbers = 0;

/** Records an event as aggregator and owner do, and offers it. @param at when it was received @param others get a task too, but no offer */
export async function offerAlert(
  node: GeneralNode,
  event: MeshEvent,
  at = 0,
  general = TRIAGE,
  others: readonly string[] = [],
): Promise<void> {
  const offer = offerOf({ general, subject: event.subject, number: numbers++ });
  const { id: eventId, subject, kind } = event;
  const { number, deadline } = offer;
  const candidates = [{ peer: node.card.peer, cluster: node.card.cluster, score: 1, rank: 0, reason: '' }];
  const slots = [general, ...others].map((each) => ({ slot: buildSlotId(each), general: each, candidates }));
  const plan = { slots, waiting: [], rule: '', strategy: '', priority: 'high' };
  await node.replica.append({ type: 'event', at, event });
  await node.replica.append({
    type: 'distribution',
    at,
    eventId,
    subject,
    kind,
    revision: 0,
    number,
    deadline,
    ...plan,
  });
  void node.general.offer(OWNER, { ...offer, event, eventId });
}

export async function awaitResult({ replica, disk }: GeneralNode, { id }: MeshEvent): Promise<Result> {
  const read = async () => (await loadEventHistory(id, { journal: replica, tables: disk })).tasks[0]?.done?.result;
  await until('the alert is answered', async () => (await read()) !== undefined);
  return (await read()) ?? assert.fail();
}

export async function answerAlert(node: GeneralNode, event: MeshEvent, at = 0, general = TRIAGE): Promise<Result> {
  await offerAlert(node, event, at, general);
  return awaitResult(node, event);
}
