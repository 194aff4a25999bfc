import { setTimeout } from 'node:timers/promises';
import { startIncidentMesh } from '../test/support/incident-mesh.ts';
import { median } from './median.ts';
import type { BenchOptions } from './options.ts';

const INCIDENTS_PER_ROUND = 3;
const PAUSE_MS = 1_500;

interface Times {
  readonly medianMs: number;
  readonly maxMs: number;
}

export interface SlackReport {
  readonly case: 'slack';
  readonly incidents: number;
  readonly question: Times;
  readonly followUp: Times;
  readonly revert: Times;
}

/** Times a question, a follow-up below a diagnosis and `revert`, each from the mention until Slack has the reply. */
export async function runSlack({ rounds, tell }: BenchOptions): Promise<SlackReport> {
  await using stops = new AsyncDisposableStack();
  const { slack, mention, awaitReplies, startIncident } = await startIncidentMesh({ after: (end) => stops.defer(end) });
  const postedAt = new Map<string, number>();
  slack.onMessage = ({ ts }) => void postedAt.set(ts, performance.now());
  const time = async (text: string, title: RegExp, thread?: string) => {
    const start = performance.now();
    const ts = await mention(text, { thread });
    const [reply] = await awaitReplies(thread ?? ts, title);
    return (postedAt.get(reply?.ts ?? '') ?? Number.NaN) - start;
  };
  const samples: Record<'question' | 'followUp' | 'revert', number>[] = [];
  while (samples.length < rounds * INCIDENTS_PER_ROUND) {
    tell(`incident ${samples.length + 1}`);
    const { thread } = (await startIncident(`service${samples.length}`)).ops;
    // Slack takes one message a second in a channel, and the node keeps to that.
    const afterPause = async (...args: Parameters<typeof time>) => {
      await setTimeout(PAUSE_MS);
      return time(...args);
    };
    samples.push({
      question: await afterPause('is anything slow?', /^Answer/),
      followUp: await afterPause('since when?', /^Answer/, thread),
      revert: await afterPause('revert', /^Revert: /, thread),
    });
  }
  const summarize = (name: keyof (typeof samples)[number]): Times => {
    const all = samples.map((each) => each[name]);
    return { medianMs: median(all), maxMs: Math.max(...all) };
  };
  const [question, followUp, revert] = [summarize('question'), summarize('followUp'), summarize('revert')];
  return { case: 'slack', incidents: samples.length, question, followUp, revert };
}
