import assert from 'node:assert/strict';
import type { RelayFacts } from '../../../../../agents/develop/tables/development-rule.ts';
import { computePlanHash, parseSplit } from '../../../../../agents/develop/tables/issue-plan.ts';
import { loadTemplates } from '../../../../../daemon/adapters/templates/templates.ts';
import { IssueBodySchema, SubIssueBodySchema } from '../../../../../protocols/effects/effect-bodies.ts';
import { parseEffectKey, withMarker } from '../../../../../protocols/effects/marker.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId, buildSlotId } from '../../../../../protocols/ids.ts';
import type { EffectAdapters } from '../../../../../roles/ports/effects.ts';
import type { Forge, ForgeIssue } from '../../../../../roles/ports/forge/forge.ts';
import { getConversation } from '../../../../../roles/replica/queries/conversation.ts';
import { approvalRecord } from '../../../../fakes/agent-records.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import {
  type BootOptions,
  bootGeneral,
  type GeneralNode,
  OWNER,
  offerOf,
  recordsOn,
  until,
} from '../../../../fakes/general-node.ts';
import { IssueWorld } from '../../../../fakes/issue-world.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';

const PO = 'product-owner-general';
export const PARENT = 'acme/app#9';
const TEMPLATES = loadTemplates();
let count = 0;

/** An issue with the sub-issues that agents open, from number 10 on, in a repository with files. */
export class SplitWorld extends IssueWorld {
  readonly subIssues = new Map<number, Partial<ForgeIssue>>();
  readonly linked = new Set<number>();
  files: Readonly<Record<string, string>> = {};
  hasSubIssues = true;

  override forge(): Forge {
    const forge = super.forge();
    const readParent = forge.issue.bind(forge);
    const code = new MemoryForge({ files: this.files });
    return Object.assign(forge, {
      file: code.file.bind(code),
      paths: code.paths.bind(code),
      issue: async (ref, signal) => {
        const parent = await readParent(ref, signal);
        if (ref.number === parent.number) return parent;
        const part = this.subIssues.get(ref.number);
        if (part === undefined) throw new MeshError('github-not-found', { request: 'GET', problem: 'Not Found' });
        return { ...parent, number: ref.number, state: 'open', ...part };
      },
    } satisfies Partial<Forge>);
  }

  override adapters(): EffectAdapters {
    return {
      ...super.adapters(),
      issue: {
        class: 'converging',
        list: async (_target, key) =>
          [...this.subIssues].flatMap(([id, { body = '' }]) =>
            parseEffectKey(body) === key ? { id: String(id) } : [],
          ),
        write: async (_target, marker, given) => {
          const { title, text } = IssueBodySchema.parse(given);
          const number = 10 + this.subIssues.size;
          this.subIssues.set(number, { title, body: withMarker(text, marker) });
          return { id: String(number) };
        },
        remove: async () => assert.fail('an issue was opened twice'),
      },
      'sub-issue': {
        class: 'exact',
        create: async (_target, _marker, given) => {
          if (!this.hasSubIssues) throw new MeshError('github-not-found', { request: 'GET', problem: 'Not Found' });
          const { number } = SubIssueBodySchema.parse(given);
          this.linked.add(number);
          return { outcome: 'created', ref: { id: String(number) } };
        },
      },
    };
  }

  changePart(number: number, change: Partial<ForgeIssue>): MeshEvent {
    this.subIssues.set(number, { ...this.subIssues.get(number), ...change });
    return this.relay({ part: number });
  }

  relay(facts: RelayFacts, number = 9): MeshEvent {
    const event = this.edited({});
    const data = { issue: { ...this.issue, number }, facts: { ...facts } };
    return { ...event, id: buildEventId('relay', String(++count)), subject: `acme/app#${number}`, data };
  }

  async boot(options: BootOptions): Promise<GeneralNode> {
    const manifests = new Map([...TEMPLATES.manifests.values()].map((manifest) => [manifest.name, manifest]));
    const world = { forge: this.forge(), adapters: this.adapters(), codeKey: async () => 'key of the org' };
    const node = await bootGeneral({
      card: cardOf('node', { offers: [PO] }),
      templates: TEMPLATES,
      manifests,
      ...world,
      ...options,
    });
    await node.general.start();
    return node;
  }
}

export function offer(node: GeneralNode, event: MeshEvent) {
  const { id: eventId, subject } = event;
  return node.general.offer(
    OWNER,
    offerOf({ event, eventId, general: PO, slot: buildSlotId(PO), subject, number: ++count }),
  );
}

export async function isDone(node: GeneralNode, event: MeshEvent): Promise<boolean> {
  return (await recordsOn(node.disk)).some((record) => record.type === 'done' && record.eventId === event.id);
}

export async function works(node: GeneralNode, event: MeshEvent): Promise<void> {
  await offer(node, event);
  await until(`${event.id} is done`, () => isDone(node, event));
}

export const planOf = (node: GeneralNode) => parseSplit(getConversation(PARENT, node.disk)).plan;

/** Records the approval of the announced plan, and returns its time. */
export async function approvePlan(node: GeneralNode): Promise<number> {
  const { textHash = '' } = getConversation(PARENT, node.disk) ?? {};
  const plan = computePlanHash(planOf(node) ?? assert.fail('no plan was announced'));
  const record = approvalRecord(1, { subject: PARENT, textHash, plan });
  await node.replica.append(record);
  return record.at;
}
