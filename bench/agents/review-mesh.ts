import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BenchMesh, type BenchMeshOptions } from '../nodes/bench-mesh.ts';
import { AGGREGATOR, ORCHESTRATOR } from '../nodes/task-mesh.ts';
import { ServerProcess } from '../server-process.ts';
import type { ThreadCpu } from '../thread-cpu.ts';
import type { Reviewed, WorldAnswer, WorldAsk } from './messages.ts';

export interface ReviewMesh extends AsyncDisposable {
  /** Has so many pull requests reviewed, one after the other. */
  warmUp(count: number): Promise<void>;
  /** The same, but adds them to `reviews` and their processor time to `threads`. */
  measure(count: number): Promise<void>;
  readonly reviews: readonly Reviewed[];
  readonly threads: ThreadCpu;
}

type ReviewMeshOptions = Pick<BenchMeshOptions, 'release' | 'profileDir'>;

const REVIEWER = { name: 'reviewer', role: 'general', generals: ['code-review'] } as const;

/** Starts an aggregator, an orchestrator and a code review general, and a GitHub and a model in another process. */
export async function startReviewMesh(options: ReviewMeshOptions): Promise<ReviewMesh> {
  await using starting = new AsyncDisposableStack();
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-agents-'));
  starting.defer(() => rm(dir, { recursive: true, force: true }));
  const world = await ServerProcess.start(join(import.meta.dirname, 'processes', 'world.ts'));
  starting.defer(async () => void (await ask(world, { type: 'end' }).finally(() => world.stop())));
  const mesh = await startMesh(world, dir, options);
  starting.defer(() => mesh.stop());
  await ask(world, { type: 'hook', url: `${mesh.url(AGGREGATOR.name)}/webhook/github`, secret: mesh.secret });
  const started = starting.move();
  const reviews: Reviewed[] = [];
  const threads = mesh.threadCpu();
  return {
    warmUp: async (count) => void (await review(world, count)),
    measure: async (count) => void reviews.push(...(await threads.during(() => review(world, count)))),
    reviews,
    threads,
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

async function startMesh(world: ServerProcess, dir: string, options: ReviewMeshOptions): Promise<BenchMesh> {
  const urls = await ask(world, { type: 'urls' });
  if (urls.type !== 'urls') throw new Error('the world has no addresses');
  const token = join(dir, 'token');
  await writeFile(token, urls.token, { mode: 0o600 });
  return BenchMesh.start({
    ...options,
    nodes: [AGGREGATOR, ORCHESTRATOR, REVIEWER],
    overrides: {
      routing: { defaults: false },
      routes: [
        { name: 'bench', match: { kind: ['pr_created'] }, generals: ['code-review'], strategy: 'load_balanced' },
      ],
      effects: { reviews: 'on' },
      github: { baseUrl: urls.github, token: { file: token }, throttle: false },
      model: { baseUrl: `${urls.model}/v1`, name: 'bench', catalog: [{ name: 'bench', context: 32_768 }] },
    },
  });
}

async function review(world: ServerProcess, count: number): Promise<readonly Reviewed[]> {
  const reviews: Reviewed[] = [];
  while (reviews.length < count) {
    const reviewed = await ask(world, { type: 'pull' });
    if (reviewed.type !== 'reviewed') throw new Error('the world has no review');
    reviews.push(reviewed);
  }
  return reviews;
}

/** Sends one message; its answer has the matching type. */
async function ask(world: ServerProcess, message: WorldAsk): Promise<WorldAnswer> {
  return (await world.ask(message)) as WorldAnswer;
}
