// Judges a transcript as on-call would. It imports nothing of the product, so that it cannot share its mistakes.
import { isInChannel, type Labels, type Post, type SentAlert, type Transcript, type Version } from './transcript.ts';

const MINUTE_MS = 60_000;
const TAKEOVER_MS = MINUTE_MS;
/** An investigation may wait for 30 minutes, and then has to run. */
const FOLLOW_UP_MS = 33 * MINUTE_MS;
const NAMED_IN_STORM = 10;

/** An alert that the previous notification of its group did not list as firing. */
interface Start {
  readonly at: number;
  readonly labels: Labels;
  readonly resolvedAt: number;
}

interface Facts extends Pick<Transcript, 'posts' | 'requests' | 'investigations' | 'kills'> {
  readonly starts: readonly Start[];
  /** The times of notifications that are no repetition. */
  readonly changes: readonly number[];
}

/** Returns the violations, each as `RULE: TIME DETAILS`. */
export function judgeAlerts(transcript: Transcript): string[] {
  const { posts, requests, investigations, kills } = transcript;
  const facts = { posts, requests, investigations, kills, ...readWebhooks(transcript) };
  const checks = [checkAnnounced, checkInvestigated, checkDiagnoses, checkRepetitions, checkResolved];
  return checks.flatMap((check) => [...new Set(check(facts))]);
}

function* checkAnnounced(facts: Facts) {
  const counted = new Map<Post, number>();
  for (const start of facts.starts.filter(isCritical)) {
    const isTakeover = facts.kills.some((at) => Math.abs(at - start.at) <= MINUTE_MS);
    const posts = listAnnouncements(start, MINUTE_MS + (isTakeover ? TAKEOVER_MS : 0), facts);
    if (posts.some((post) => names(post, start))) continue;
    const storm = posts.find((post) => (counted.get(post) ?? 0) < countUnnamed(post));
    if (storm === undefined) yield report('unannounced', start);
    else counted.set(storm, (counted.get(storm) ?? 0) + 1);
  }
}

function* checkInvestigated(facts: Facts) {
  for (const start of facts.starts.filter(isCritical)) {
    const isExamined = facts.investigations.some((each) => follows(each, start.at) && contains(each.text, start));
    const isDeclined = listAnnouncements(start, MINUTE_MS + TAKEOVER_MS, facts).some(({ versions }) =>
      versions.some((each) => follows(each, start.at) && declines(each, start)),
    );
    if (!isExamined && !isDeclined) yield report('uninvestigated', start);
  }
}

function* checkDiagnoses(facts: Facts) {
  for (const post of facts.posts)
    for (const version of post.versions)
      for (const { diagnosis = '', at, text } of facts.investigations) {
        if (!version.text.includes(diagnosis)) continue;
        for (const meant of listMeant(post, version, facts))
          if (!meant.some((start) => start.at <= at && contains(text, start)))
            yield report('misdiagnosed', meant[0], `stands beside ${diagnosis} in message ${post.id}`);
      }
}

function* checkRepetitions({ posts, requests, changes, starts }: Facts) {
  for (const each of [...posts, ...requests])
    if (!changes.some((at) => follows(each, at)))
      yield `repeated: ${new Date(each.at).toISOString()} no change explains ${'title' in each ? each.title : 'a request'}`;
  // A notification with news also repeats the standing alerts of its group.
  const announcements = posts.filter(isAnnouncement);
  for (const same of groupAlike(starts)) {
    const ids = announcements.filter((post) => names(post, same[0])).map(({ id }) => id);
    if (ids.length > same.length) yield report('repeated', same[0], `is announced in messages ${ids.join(', ')}`);
  }
}

function* checkResolved(facts: Facts) {
  for (const post of facts.posts)
    for (const version of post.versions) {
      const isWhole = /^Resolved|: resolved$/.test(version.title);
      const lines = version.text.split('\n').filter((line) => isWhole || line.startsWith('Resolved'));
      const named = listMeant(post, { ...version, text: lines.join('\n') }, facts);
      // A closing reply that names no alert speaks of the whole thread.
      const isClosing = post.title.startsWith('Resolved') && isWhole && named.length === 0;
      const earlier = isClosing
        ? listThread(post, facts).filter((each) => each.at < post.at && isAnnouncement(each))
        : [];
      for (const meant of [...named, ...earlier.flatMap((each) => listMeant(each, each, facts))])
        if (!meant.some(({ resolvedAt }) => resolvedAt <= version.at))
          yield report('unresolved', meant[0], `is called resolved in message ${post.id}`);
    }
}

function readWebhooks({ webhooks }: Transcript): Pick<Facts, 'starts' | 'changes'> {
  const idOf = ({ fingerprint, startsAt }: SentAlert) => `${fingerprint} ${startsAt}`;
  const resolved = new Map<string, number>();
  for (const { at, body } of webhooks.toReversed())
    for (const alert of body.alerts) if (alert.status === 'resolved') resolved.set(idOf(alert), at);
  // If an alert flaps unseen between two notifications, the sender resolves it with a later start.
  const findEnd = (alert: SentAlert, since: number) => {
    const isNext = (each: SentAlert) =>
      each.fingerprint === alert.fingerprint && (each.status === 'resolved' || each.startsAt !== alert.startsAt);
    const next = webhooks.find(({ at, body }) => at > since && body.alerts.some(isNext));
    return next?.body.alerts.find(isNext)?.status === 'resolved' ? next.at : Infinity;
  };
  const groups = new Map<string, Set<string>>();
  const starts: Start[] = [];
  const changes: number[] = [];
  for (const { at, body } of webhooks) {
    const known = groups.get(body.groupKey) ?? new Set();
    const firing = body.alerts.filter(({ status }) => status === 'firing');
    const fresh = firing.filter((alert) => !known.has(idOf(alert)));
    for (const alert of fresh) starts.push({ at, labels: alert.labels, resolvedAt: findEnd(alert, at) });
    const hasEnd = body.alerts.some((alert) => resolved.get(idOf(alert)) === at);
    if (fresh.length > 0 || firing.length !== known.size || hasEnd) changes.push(at);
    groups.set(body.groupKey, new Set(firing.map(idOf)));
  }
  return { starts, changes };
}

/** Returns the messages that, as they were posted, name the alert, or count it while their thread lists it. */
function listAnnouncements(start: Start, withinMs: number, facts: Facts): Post[] {
  const isListed = (post: Post) =>
    listThread(post, facts).some(({ versions }) =>
      versions.some((each) => follows(each, start.at, withinMs + MINUTE_MS) && names(each, start)),
    );
  return facts.posts
    .filter((post) => isInChannel(post) && follows(post, start.at, withinMs))
    .filter((post) => names(post, start) || (countUnnamed(post) > 0 && isListed(post)));
}

/** Returns the starts that each alert of a message may stand for. An announcement does not mean one of long ago. */
function listMeant(post: Post, version: Version, { starts }: Facts): Alike[] {
  return groupAlike(starts.filter((start) => start.at <= version.at && names(version, start))).map((same) => {
    const recent = same.filter(({ at }) => isAnnouncement(post) && follows(post, at, MINUTE_MS + TAKEOVER_MS));
    return groupAlike(recent)[0] ?? same;
  });
}

/** Starts that read the same in a message. */
type Alike = readonly [Start, ...Start[]];

function groupAlike(starts: readonly Start[]): Alike[] {
  return [...Map.groupBy(starts, describe).values()].flatMap(([first, ...rest]) =>
    first ? [[first, ...rest] as const] : [],
  );
}

function names({ title, text }: Version, { labels: { alertname, service, severity } }: Start): boolean {
  if (!text.includes(service)) return false;
  const lines = text.split('\n').filter((line) => line.includes(service));
  const severities = lines.flatMap((line) => line.toLowerCase().match(/\b(critical|warning)\b/g) ?? []);
  return [title, ...lines].join().includes(alertname) && (severities.length === 0 || severities.includes(severity));
}

/** "Not investigated yet" is a promise, and does not count. */
function declines({ text }: Version, { labels }: Start): boolean {
  const own = text.split('\n').filter((line) => line.includes(labels.service));
  const isMarked = own.length === 0 || own.some((line) => line.includes('not investigated'));
  return /^Not investigated:/m.test(text) || (/^Not investigated \(/m.test(text) && isMarked);
}

/** Alerts that a request lists only as context are not examined. */
function contains(request: string, { labels }: Start): boolean {
  const task = request.replace(/^Only for context.*(\n[- ] .*)*/m, '');
  return task.includes(labels.service) && task.includes(labels.alertname);
}

function countUnnamed({ text }: Post): number {
  const named = text.split('\n').filter((line) => /service=app\d+x/.test(line));
  return named.length < NAMED_IN_STORM ? 0 : Number(/^And (\d+) more/m.exec(text)?.[1] ?? 0);
}

const listThread = ({ id, thread = id }: Post, { posts }: Facts) =>
  posts.filter((each) => (each.thread ?? each.id) === thread);
const follows = ({ at }: { at: number }, cause: number, withinMs = FOLLOW_UP_MS) =>
  at >= cause && at <= cause + withinMs;
const isAnnouncement = ({ title }: Post) => /^(Firing|Also firing)/.test(title);
const isCritical = ({ labels }: Start) => labels.severity === 'critical';
const describe = ({ labels }: Start) => `${labels.severity} ${labels.alertname} of ${labels.service}`;
const report = (rule: string, start: Start, details = '') =>
  `${rule}: ${new Date(start.at).toISOString()} ${describe(start)} ${details}`.trim();
