import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { IncidentView } from '../../../protocols/api/incidents.ts';
import { formatEnding } from '../../../protocols/display/ending-text.ts';
import { hasCode, MeshError } from '../../../protocols/errors.ts';
import { DAY_MS, MINUTE_MS } from '../../../protocols/time.ts';
import type { Journal } from '../../../roles/ports/store/journal.ts';
import type { Labels, ModelRequest } from '../../support/alerting/transcript.ts';
import { SEED } from '../../support/seeded-data.ts';
import { type Chance, chanceOf } from '../whole/chance.ts';
import { AlertMesh } from './mesh.ts';
import { connect } from './on-call.ts';
import { passUntil } from './run.ts';

/** All join one incident, because they have a name or a workload in common. */
const ALERTS: readonly [Labels, ...Labels[]] = [
  { alertname: 'Errors', severity: 'warning', service: 'app1x', env: 'prod' },
  { alertname: 'DiskFull', severity: 'critical', service: 'app1x', env: 'prod' },
  { alertname: 'Errors', severity: 'critical', service: 'app1x', env: 'staging' },
  { alertname: 'Errors', severity: 'critical', service: 'app2x', env: 'prod' },
];
const NAMES = ['one', 'two', 'agents'] as const;
const ROUNDS = 2;
const STEPS = 9;

interface Start {
  readonly labels: Labels;
  /** The word that only its text contains. */
  readonly mark: string;
  readonly at: number;
  isFiring: boolean;
}

interface Answer extends ModelRequest {
  readonly hasFailed: boolean;
}

const placeOf = ({ service, env }: Labels) => `${service} ${env}`;
const findCause = (text = '') => /cause\d+x/.exec(text)?.[0];
const findSuspect = (text = '') => /acme\/shop#(\d+)/.exec(text)?.[1];
/** Every other diagnosis blames a pull request, which has its number. */
const suspectOf = (cause = '') => /\d*[13579](?=x)/.exec(cause)?.[0];

/** The check of a model's verdict needs a forge with commits, and has its own tests. */
function addSuspects(journal: Journal): Journal {
  const append: Journal['append'] = (record) => {
    const number = record.type === 'done' ? suspectOf(findCause(record.result.answer.summary)) : undefined;
    if (record.type !== 'done' || number === undefined) return journal.append(record);
    const suspect = { repository: 'acme/shop', number: Number(number), sha: 'a'.repeat(40), title: 'Cache' };
    const change = { verdict: 'suspect' as const, suspect: { ...suspect, author: 'ada', path: 'a.ts' } };
    return journal.append({ ...record, result: { ...record.result, change } });
  };
  return {
    get epoch() {
      return journal.epoch;
    },
    append,
    onCommit: (listener) => journal.onCommit(listener),
    read: (position) => journal.read(position),
  };
}

/** Plays incidents with the same alerts, a day apart, and knows from outside what each view must show. */
class Play {
  readonly mesh: AlertMesh;
  readonly story: string[] = [];
  readonly #chance: Chance;
  #starts: Start[] = [];
  #answers: Answer[] = [];
  #isFailing = false;
  #marks = 0;

  constructor(seed: number) {
    this.#chance = chanceOf(seed).fork('steps');
    this.mesh = new AlertMesh(seed, {
      journal: addSuspects,
      judge: (request) => {
        this.#answers.push({ ...request, hasFailed: this.#isFailing });
        if (this.#isFailing) throw new MeshError('model-refused', { model: 'scripted', problem: 'no' });
        return { confidence: this.#chance.pick([0.55, 0.7, 0.95]) };
      },
    });
  }

  async playIncident(): Promise<void> {
    [this.#starts, this.#answers] = [[], []];
    await passUntil(this.mesh, this.mesh.transcript.now() + DAY_MS);
    await this.#step('fire', () => this.#fire(ALERTS[0]));
    for (let i = 0; i < STEPS; i++) {
      this.#isFailing = this.#chance.percent(25);
      const labels = this.#chance.pick(ALERTS);
      const action = this.#chance.pick(['toggle', 'toggle', 'toggle', 'investigate', 'restart']);
      await this.#step(`${action} ${JSON.stringify(labels)}, failing: ${this.#isFailing}`, () => {
        if (action === 'restart') return this.mesh.kill(this.#chance.pick(NAMES), 3_000);
        return action === 'toggle' ? this.#toggle(labels) : this.#investigate();
      });
    }
    this.#isFailing = false;
    await this.#step('resolve all', () => this.#starts.filter((each) => each.isFiring).map((each) => this.#end(each)));
    await this.#step('investigate after the end', () => this.#investigate());
    await this.#step('wait for postponed investigations', () =>
      passUntil(this.mesh, this.mesh.transcript.now() + 35 * MINUTE_MS),
    );
  }

  async #step(name: string, act: () => unknown): Promise<void> {
    const { mesh } = this;
    this.story.push(`${new Date(mesh.transcript.now()).toISOString()} ${name}`);
    await act();
    // A reply waits for further alerts for about a minute.
    do await passUntil(mesh, mesh.transcript.now() + 70_000);
    while (mesh.clock.now - mesh.activeAt < 10_000 || mesh.transcript.now() - (this.#answers.at(-1)?.at ?? 0) < 30_000);
    await this.#check();
  }

  #toggle(labels: Labels): void {
    const firing = this.#starts.find((each) => each.labels === labels && each.isFiring);
    // A later alert would open another incident.
    const isOpen = this.mesh.transcript.now() - (this.#starts.at(-1)?.at ?? 0) < 9 * MINUTE_MS;
    if (firing !== undefined) this.#end(firing);
    else if (isOpen) this.#fire(labels);
  }

  #fire(labels: Labels): void {
    const start = { labels, mark: `mark${++this.#marks}x`, at: this.mesh.transcript.now(), isFiring: true };
    this.#starts.push(start);
    this.#send(start);
  }

  #end(start: Start): void {
    start.isFiring = false;
    this.#send(start);
  }

  #send({ labels: own, mark, at, isFiring }: Start): void {
    const labels = { ...own, cluster: 'eu', namespace: 'shop' };
    const status = isFiring ? ('firing' as const) : ('resolved' as const);
    const ending = isFiring ? {} : { endsAt: new Date(this.mesh.transcript.now()).toISOString() };
    const fingerprint = JSON.stringify(labels);
    const alert = { status, labels, fingerprint, startsAt: new Date(at).toISOString(), annotations: { summary: mark } };
    const body = { groupKey: fingerprint, status, commonLabels: labels, alerts: [{ ...alert, ...ending }] };
    this.mesh.send(body);
  }

  async #investigate(): Promise<void> {
    const node = connect(this.mesh, 'one');
    const [{ id = '' } = {}] = await node.list(true);
    const sent = await node.investigate(id).catch((error: unknown) => assert.ok(hasCode(error, 'command-refused')));
    // It takes the latest of the most severe alerts that fire.
    const rank = ({ isFiring, labels }: Start) => 2 * Number(isFiring) + Number(labels.severity === 'critical');
    const urgent = this.#starts.toSorted((a, b) => rank(a) - rank(b)).at(-1);
    if (!sent) return;
    const { causationid = '' } = (await node.event(sent.eventId)) ?? {};
    assert.equal((await node.event(causationid))?.data.alert?.summary, urgent?.mark);
  }

  /** Returns the last answer that had an alert of this place in its task, and that has seen this start. */
  #expect({ labels, at }: Start): Answer | undefined {
    const marks = this.#starts.filter((each) => placeOf(each.labels) === placeOf(labels)).map(({ mark }) => mark);
    const isInTask = (text: string) =>
      marks.some((mark) => text.replace(/^Only for context.*(\n[- ] .*)*/m, '').includes(mark));
    return this.#answers.findLast((each) => !each.hasFailed && each.at >= at && isInTask(each.text));
  }

  /** Returns the causes that no later answer has replaced, the newest first, and the suspect of the first that has one. */
  #summarize(starts: readonly Start[]) {
    const current = new Set(starts.map((each) => this.#expect(each)));
    const causes = this.#answers
      .filter((each) => current.has(each))
      .map(({ diagnosis }) => diagnosis)
      .reverse();
    return { causes, cause: causes[0], suspect: causes.map(suspectOf).find(Boolean) };
  }

  async #check(): Promise<void> {
    const node = connect(this.mesh, this.#chance.pick(NAMES));
    const latest = [...new Map(this.#starts.map((each) => [each.labels, each])).values()];
    const firing = latest.filter((each) => each.isFiring).length;
    const [line] = await node.list(true);
    assert.equal((await node.list()).length, Math.min(1, firing));
    const page = await node.page(line?.id ?? '');
    const { causes, cause, suspect } = this.#summarize(this.#starts);
    const hasTwoEnvironments = latest.some(({ labels }) => labels.env === 'staging');
    assert.deepEqual(
      page.alerts
        .map(({ name, severity, place, state }) => `${name} ${severity === 'critical'} ${place} ${state}`)
        .sort(),
      latest
        .map(
          ({ labels: { alertname, severity, service, env }, isFiring }) =>
            `${alertname} ${severity === 'critical'} eu/shop/${service}${hasTwoEnvironments ? ` env=${env}` : ''} ${isFiring ? 'firing' : 'resolved'}`,
        )
        .sort(),
    );
    assert.deepEqual(
      [page.diagnosis ?? [], page.otherDiagnoses].flat().map((each) => findCause(each.cause)),
      causes,
    );
    assert.deepEqual([line?.firing, findCause(line?.diagnosis?.cause)], [firing, cause]);
    assert.equal(page.change?.suspect?.number?.toString(), suspect);
    const ending = page.ending && formatEnding(page.ending, { hasUrls: false }).join('\n');
    assert.equal(ending === undefined, firing > 0);
    if (ending !== undefined) assert.deepEqual([findCause(ending), findSuspect(ending)], [cause, suspect]);

    for (const { eventId } of page.timeline) {
      assert.deepEqual((await node.explain(eventId))?.ending, page.ending);
      assert.deepEqual(pickState(await node.page(eventId)), pickState(page));
    }
    this.#checkThread(latest, ending);
    for (const { labels } of latest.filter((each) => !each.isFiring)) {
      const [last] = (await node.recall({ ...labels, cluster: 'eu', namespace: 'shop' })).split('\n\n');
      const own = this.#summarize(this.#starts.filter((each) => each.labels === labels));
      assert.match(last ?? '', /Fired/);
      assert.deepEqual(
        [findCause(last), findSuspect(last)],
        [own.cause, own.suspect],
        `recall of ${JSON.stringify(labels)}`,
      );
    }
  }

  #checkThread([first, ...others]: readonly Start[], ending: string | undefined): void {
    const { posts } = this.mesh.transcript;
    const root = posts.findLast(({ thread }) => thread === undefined);
    const { title = '', text = '' } = root?.versions.at(-1) ?? {};
    assert.equal(title.startsWith('Firing'), first?.isFiring);
    const counts = [others.length, others.filter((each) => each.isFiring).length];
    assert.deepEqual(/(\d+) other alerts?: (\d+) firing/.exec(text)?.slice(1).map(Number) ?? [0, 0], counts);
    const own = this.#summarize(this.#starts.slice(0, 1));
    assert.deepEqual([findCause(text), findSuspect(text)], [own.cause, own.suspect], text);
    const replies = posts.filter(({ thread }) => thread === root?.id);
    const answers = replies.flatMap((each) =>
      each.title.startsWith('triage-general') ? (findCause(each.text) ?? []) : [],
    );
    assert.equal(answers.at(-1), this.#summarize(this.#starts).cause);
    if (ending !== undefined)
      assert.equal(replies.findLast((each) => each.title.startsWith('Resolved'))?.versions.at(-1)?.text, ending);
  }
}

function pickState({ id, alerts, diagnosis, change, ending }: IncidentView) {
  return { id, alerts, diagnosis, change, ending };
}

for (const seed of [SEED, SEED + 1, SEED + 2])
  test(`incidents / the thread, the page, \`explain\` and the recall agree after each step (seed ${seed})`, async () => {
    const play = new Play(seed);
    try {
      for (let round = 0; round < ROUNDS; round++) await play.playIncident();
    } catch (error) {
      throw new Error([`SEED=${seed}`, ...play.story, play.mesh.transcript.format()].join('\n'), { cause: error });
    }
    assert.deepEqual(play.mesh.troubles, []);
    // The second incident's first request has the ending of the first.
    const requests = play.mesh.transcript.investigations.map(({ text }) => text);
    for (const text of requests) assert.doesNotMatch(text.replace(/<<<HISTORY.*?>>>/s, ''), /cause\d+x/);
    assert.ok(requests.some((text) => /Before the current Errors .*env=prod.*\nFired/.test(text)));
  });
