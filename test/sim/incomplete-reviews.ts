import { MeshError } from '../../protocols/errors.ts';
import type { Model, TurnRequest } from '../../roles/ports/models/model.ts';
import { flawReview } from '../fakes/flaw-finder.ts';
import { replyWith } from '../fakes/scripted-model.ts';
import { OfficeMesh, type OfficeOptions } from './month/office.ts';

export const MINUTE = 60_000;
export const QA = 'quality-assurance-general';
export const about = { model: 'm', problem: 'the key sk-of-acme has no credit' };
export const REFUSED = new MeshError('model-refused', about);
export const AWAY = new MeshError('model-unavailable', about);
export const NONSENSE = new MeshError('model-nonsense', about);

interface Asked {
  readonly general: string;
  readonly prompt: string;
  readonly request: TurnRequest;
}
/** An error, a call of a tool, milliseconds before the answer, or nothing for an answer at once. */
export type Habit = (asked: Asked) => Error | 'call' | number | undefined;

/** A mesh with the shipped generals and routes, whose model finds planted flaws unless its habit gets in the way. */
export async function office(habit: Habit, options: OfficeOptions & { readonly promptTokens?: number } = {}) {
  const answered: Asked[] = [];
  const state = { habit };
  const model: Model = {
    promptTokens: () => options.promptTokens ?? 200_000,
    turn: async (request) => {
      const prompt = request.messages.map(({ text }) => text).join('\n');
      const asked = { general: /You are ([a-z-]+)/.exec(prompt)?.[1] ?? '', prompt, request };
      const reaction = state.habit(asked);
      if (reaction instanceof Error) throw reaction;
      if (reaction === 'call')
        return replyWith(request, { text: '', calls: [{ id: 'c', name: 'list_paths', arguments: '{}' }] });
      if (reaction !== undefined) await mesh.pause(reaction);
      answered.push(asked);
      return replyWith(request, { value: { ...flawReview(prompt), labels: [] } });
    },
  };
  const mesh: OfficeMesh = await OfficeMesh.open({ ...options, model });
  await mesh.pass(5_000);
  const { github } = mesh;
  const open = async (files: Record<string, string>) => {
    const number = github.openPull('ada', { branch: `work-${answered.length}-${Object.keys(files)}`, files });
    await mesh.pass(10_000);
    return number;
  };
  const check = (number: number, name = QA) => {
    const last = github.checks.findLast((each) => each.name === name && each.sha === github.headsOf(number).at(-1));
    return last && `${last.unfinished ?? last.conclusion}: ${last.title}`;
  };
  const summary = (number: number) => github.comments.find((each) => each.number === number)?.body ?? '';
  const why = async (number: number) => {
    github.comment(number, 'ada', '/mindmesh why');
    await mesh.pass(5_000);
    return github.comments.at(-1)?.body ?? '';
  };
  const retries = () => mesh.records.filter((each) => each.type === 'event' && each.event.causationid).length;
  return { mesh, github, state, answered, open, check, summary, why, retries };
}

export function linesSeenBy(general: string, answered: readonly Asked[]): ReadonlySet<string> {
  const prompts = answered.filter((each) => each.general === general).map(({ request }) => request.messages[1]?.text);
  return new Set(prompts.join('\n').match(/(?<=^ *\d+ \+)export const \w+ = \d+;$/gm));
}
