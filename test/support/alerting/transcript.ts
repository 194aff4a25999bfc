/** `service` is the workload. Tests name it with `workloadName`, so that it can be found in any text. */
export type Labels = Readonly<Record<string, string> & Record<'alertname' | 'service' | 'severity', string>>;

export interface SentAlert {
  readonly status: 'firing' | 'resolved';
  readonly labels: Labels;
  readonly startsAt: string;
  readonly fingerprint: string;
}

export interface Webhook {
  readonly at: number;
  readonly body: { readonly groupKey: string; readonly alerts: readonly SentAlert[] };
}

export interface Version {
  readonly at: number;
  readonly title: string;
  readonly text: string;
}

export interface Post extends Version {
  readonly id: string;
  readonly thread?: string;
  readonly isBroadcast?: boolean;
  /** Oldest first, beginning with the posted one. */
  readonly versions: Version[];
}

export interface ModelRequest {
  readonly at: number;
  readonly text: string;
  /** The word that only its answer contains. Absent for generals other than triage. */
  readonly diagnosis?: string;
}

export const workloadName = (number: number) => `app${number}x`;
export const isInChannel = ({ thread, isBroadcast }: Post) => thread === undefined || isBroadcast === true;

/** What can be seen from outside a mesh: its webhooks, its channel, and the requests to its model. */
export class Transcript {
  readonly webhooks: Webhook[] = [];
  readonly requests: ModelRequest[] = [];
  /** When a node was killed. */
  readonly kills: number[] = [];
  readonly now: () => number;
  readonly #posts = new Map<string, Post>();

  constructor(now: () => number) {
    this.now = now;
  }

  get posts(): Post[] {
    return [...this.#posts.values()];
  }

  get investigations(): ModelRequest[] {
    return this.requests.filter(({ diagnosis }) => diagnosis !== undefined);
  }

  /** Records a message if it is new or edited. */
  see(message: Omit<Post, 'at' | 'versions'>): void {
    const { id, title, text } = message;
    const post: Post = this.#posts.get(id) ?? { ...message, at: this.now(), versions: [] };
    const last = post.versions.at(-1);
    if (last?.title !== title || last.text !== text) post.versions.push({ at: this.now(), title, text });
    this.#posts.set(id, post);
  }

  /** Records a request, and answers it as the model. */
  answer(text: string) {
    const diagnosis = text.includes('You are triage-general') ? `cause${this.requests.length}x` : undefined;
    this.requests.push({ at: this.now(), text, diagnosis });
    const summary = `It is ${diagnosis ?? 'urgent'}.`;
    return { value: { summary, findings: [], recommendations: [], confidence: 0.9, labels: [] } };
  }

  /** Lists everything in the order of time. */
  format(): string {
    const describe = ({ status, labels }: SentAlert) =>
      `${status} ${labels.severity} ${labels.alertname} ${labels.service}`;
    const lines = [
      ...this.kills.map((at) => ({ at, line: 'a node is killed' })),
      ...this.webhooks.map(({ at, body }) => ({ at, line: `webhook: ${body.alerts.map(describe).join(', ')}` })),
      ...this.investigations.map(({ at, text, diagnosis }) => ({
        at,
        line: `${diagnosis} examines ${[...new Set(text.match(/app\d+x/g))].join(' ')}`,
      })),
      ...this.posts.flatMap(({ id, thread, isBroadcast, versions }) =>
        versions.map(({ at, title, text }, i) => ({
          at,
          line: `${i > 0 ? 'edit' : isBroadcast ? 'broadcast' : 'post'} ${id} in ${thread ?? 'the channel'}: ${title} | ${text.replaceAll('\n', ' | ')}`,
        })),
      ),
    ];
    return lines
      .sort((a, b) => a.at - b.at)
      .map(({ at, line }) => `${new Date(at).toISOString()} ${line}\n`)
      .join('');
  }
}
