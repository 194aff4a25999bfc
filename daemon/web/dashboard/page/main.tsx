import { type ComponentType, render } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { dismiss } from './actions.ts';
import { keepFocus } from './focus.ts';
import { listenToKeys } from './keys.ts';
import { connect } from './live.ts';
import { author, isSigningIn, me, restoreSession } from './me.ts';
import { ActionDialog } from './parts/action-button.tsx';
import { Empty } from './parts/query-result.tsx';
import { followPointer } from './pointer.ts';
import { interceptLinks, route } from './router.ts';
import { Shell } from './shell.tsx';
import './style.css';
import { Ask } from './views/ask.tsx';
import { Automations } from './views/automations.tsx';
import { Cost } from './views/cost.tsx';
import { EventPage } from './views/event.tsx';
import { Events } from './views/events.tsx';
import { Health } from './views/health.tsx';
import { IncidentPage } from './views/incident/incident.tsx';
import { Incidents } from './views/incident/incidents.tsx';
import { Learning } from './views/learning/learning.tsx';
import { GeneralPage } from './views/mesh/general.tsx';
import { Mesh } from './views/mesh/mesh.tsx';
import { NodePage } from './views/mesh/node.tsx';
import { PartnerPage } from './views/mesh/partner.tsx';
import { Repositories } from './views/repositories.tsx';
import { Overview } from './views/results/overview.tsx';
import { SubjectPage } from './views/results/subject.tsx';
import { Subjects } from './views/results/subjects.tsx';
import { Routes } from './views/routes.tsx';
import { Run } from './views/run.tsx';
import { Schedule } from './views/schedule.tsx';
import { Session } from './views/session.tsx';
import { SignIn } from './views/sign-in.tsx';
import { Waiting } from './views/waiting.tsx';
import { Work } from './views/work.tsx';

const LIST_VIEWS: Readonly<Record<string, ComponentType>> = {
  overview: Overview,
  incidents: Incidents,
  results: Subjects,
  repositories: Repositories,
  events: Events,
  automations: Automations,
  work: Work,
  waiting: Waiting,
  mesh: Mesh,
  routes: Routes,
  ask: Ask,
  learning: Learning,
  cost: Cost,
  health: Health,
  schedule: Schedule,
};
/** Views of a single item. */
const DETAIL_VIEWS: Readonly<Record<string, ComponentType<{ readonly id: string }>>> = {
  incidents: IncidentPage,
  results: SubjectPage,
  events: EventPage,
  sessions: Session,
  runs: Run,
  nodes: NodePage,
  generals: GeneralPage,
  partners: PartnerPage,
};

function Page() {
  if (me.value === undefined) return null;
  return me.value === null || isSigningIn.value ? <SignIn /> : <Dashboard key={author.value} />;
}

/** Holds the stream and all loaded data, so that they end with the sign-in. */
function Dashboard() {
  useLayoutEffect(() => {
    // The notice is from an earlier sign-in.
    dismiss();
    return connect();
  }, []);
  const { view, id } = route.value;
  const Detail = id === '' ? undefined : DETAIL_VIEWS[view];
  const List = LIST_VIEWS[view];
  return (
    <Shell>
      {Detail ? <Detail key={id} id={id} /> : List ? <List /> : <Empty title={`Page not found: ${view}`} />}
      <ActionDialog />
    </Shell>
  );
}

/** Tabs, bookmarks and the history are named after the heading, which may load late. */
function updateTitle(): void {
  document.title = [document.querySelector('h1')?.textContent, 'mindmesh'].filter(Boolean).join(' · ');
}

new MutationObserver(updateTitle).observe(document.body, { childList: true, characterData: true, subtree: true });
followPointer();
keepFocus();
interceptLinks();
listenToKeys();
await restoreSession();
const page = document.getElementById('page');
if (page !== null) render(<Page />, page);
