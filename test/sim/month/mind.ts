import type { Model, TurnRequest } from '../../../roles/ports/models/model.ts';
import { replyWith, type Said } from '../../fakes/scripted-model.ts';

/** How a reviewer sees a change: a heading per file, then its numbered lines. */
const FILE = /^=== (\S+)$/;
const FAULTY = /^\s*(\d+) [+ ].*\/\/ (fault-\d+) for (.*)$/;

/**
 * A model that reads the whole change each time, reports every planted fault that its general sees, and words each
 * remark differently. It does not remember what it said: avoiding repetition is the mesh's job.
 */
export class TeamModel implements Model {
  calls = 0;
  /** Estimated tokens of all requests, at four characters each. */
  tokens = 0;

  async turn<T>(request: TurnRequest<T>) {
    this.calls += 1;
    const text = request.messages.map((message) => message.text).join('\n');
    this.tokens += Math.round(text.length / 4);
    return replyWith(request, this.#answer(text, request));
  }

  #answer(text: string, { tools = [], messages }: TurnRequest): Said {
    if (text.includes('You are a product owner')) return { value: ownerAnswer(text, this.calls) };
    const general = /You are ([a-z-]+)-general/.exec(text)?.[1] ?? '';
    const isTold = messages.some(({ role }) => role === 'tool');
    if (!isTold && tools.some(({ name }) => name === 'read_diff')) {
      return { text: '', calls: [{ id: `call-${this.calls}`, name: 'read_diff', arguments: '{}' }] };
    }
    return reviewOf(text, general, this.calls);
  }
}

function reviewOf(text: string, general: string, asked: number): Said {
  let where = '';
  const findings = new Map<string, object>();
  for (const each of text.split('\n')) {
    where = FILE.exec(each)?.[1] ?? where;
    const [, line, id = '', seenBy = ''] = FAULTY.exec(each) ?? [];
    if (line === undefined || !seenBy.split(' ').includes(general)) continue;
    const title = `The sum is wrong, as seen at look ${asked}`;
    findings.set(id, {
      severity: 'high',
      title,
      detail: `In other words (${asked}): ${id}.`,
      where,
      line: Number(line),
    });
  }
  const answer = { findings: [...findings.values()], recommendations: [], confidence: 0.9, labels: [] };
  return { value: { summary: `Read at look ${asked}.`, ...answer } };
}

function ownerAnswer(text: string, asked: number): object {
  const isClear = !text.includes(', unclear.') || text.includes('For everybody who has');
  return isClear
    ? { needs_clarification: false, questions: [], refined_description: `A page, as understood at look ${asked}.` }
    : { needs_clarification: true, questions: [`For whom is it? (${asked})`], refined_description: '' };
}
