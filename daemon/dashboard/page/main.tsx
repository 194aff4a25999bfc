import { signal } from '@preact/signals';
import { type ComponentType, render } from 'preact';
import { listenToKeys } from './keys.ts';
import { connect } from './live.ts';
import { findMe, me } from './me.ts';
import { Empty } from './parts/answered.tsx';
import { followLinks, place } from './place.ts';
import { Shell } from './shell.tsx';
import './style.css';
import { Cost } from './views/cost.tsx';
import { Events } from './views/events.tsx';
import { Health } from './views/health.tsx';
import { Mesh } from './views/mesh.tsx';
import { Run } from './views/run.tsx';
import { Schedule } from './views/schedule.tsx';
import { Session } from './views/session.tsx';
import { SignIn } from './views/sign-in.tsx';
import { Story } from './views/story.tsx';
import { Waiting } from './views/waiting.tsx';
import { Work } from './views/work.tsx';

const LISTS: Readonly<Record<string, ComponentType>> = {
  events: Events,
  work: Work,
  waiting: Waiting,
  mesh: Mesh,
  cost: Cost,
  health: Health,
  schedule: Schedule,
};
/** Views of one thing. */
const THINGS: Readonly<Record<string, ComponentType<{ readonly id: string }>>> = {
  events: Story,
  sessions: Session,
  runs: Run,
};

const refused = signal<string | undefined>(undefined);
let isFollowing = false;

function Page() {
  if (me.value === undefined) return null;
  if (me.value === null) return <SignIn problem={refused.value} />;
  if (!isFollowing) {
    isFollowing = true;
    connect();
  }
  const { view, id } = place.value;
  const Thing = id === '' ? undefined : THINGS[view];
  const List = LISTS[view];
  return (
    <Shell>{Thing ? <Thing key={id} id={id} /> : List ? <List /> : <Empty title={`Page not found: ${view}`} />}</Shell>
  );
}

followLinks();
listenToKeys();
refused.value = await findMe();
const page = document.getElementById('page');
if (page !== null) render(<Page />, page);
