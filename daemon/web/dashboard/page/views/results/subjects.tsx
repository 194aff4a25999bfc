import type { SubjectLine, SubjectType, SubjectView } from '#protocols/api/results.ts';
import { formatReviewState, REVIEW_STATES } from '#protocols/display/repository-text.ts';
import { SUBJECT_STATUSES } from '#protocols/display/statuses.ts';
import type { ApiRequest } from '../../api.ts';
import { Choice, Switch } from '../../parts/filters.tsx';
import { count } from '../../parts/format.ts';
import { Name } from '../../parts/name.tsx';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { SearchForm, useSearchRequest } from '../../parts/search-form.tsx';
import { SeverityTag, WorstFindings } from '../../parts/severity.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';
import { buildHref, route } from '../../router.ts';
import { SCANNING, useQuery } from '../../use-query.ts';

const TYPES: readonly SubjectType[] = ['pull-request', 'issue', 'alert', 'other'];
/** A failed attempt is repeated. */
const INVESTIGATION_STATES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(['received', 'offered', 'accepted', 'waiting', 'failed'].map((state) => [state, 'pending'])),
  dead: 'failed permanently',
};

/** Pull requests, issues and alerts, with their results. */
export function Subjects() {
  const request = useSearchRequest();
  return (
    <>
      <SearchForm switches={<Switch label="With open findings" name="unfixed" />}>
        <Choice label="Any type" name="type" choices={TYPES} format={formatType} />
        <Choice label="Any status" name="status" choices={SUBJECT_STATUSES} format={String} />
        <Choice label="Any review state" name="review" choices={REVIEW_STATES} format={formatReviewState} />
      </SearchForm>
      <SubjectList request={request} />
    </>
  );
}

function SubjectList({ request }: { readonly request: ApiRequest<'subjects'> }) {
  const asked = useQuery('subjects', request, { ...SCANNING, isSearch: true });
  return (
    <QueryResult asked={asked} empty={<NoResults />}>
      {(lines) => (
        <>
          <p class="quiet">
            {asked.more && 'More than '}
            {count(lines.length, 'result')}
          </p>
          <SubjectRows lines={lines} />
        </>
      )}
    </QueryResult>
  );
}

function NoResults() {
  return Object.keys(route.value.query).length > 0 ? (
    <Empty title="No matching results.">All retained events were searched. Change or clear the filters above.</Empty>
  ) : (
    <Empty title="No results yet.">Pull requests, issues and alerts appear here with their first event.</Empty>
  );
}

function SubjectRows({ lines }: { readonly lines: readonly SubjectLine[] }) {
  return (
    <ul class="rows subjects">
      {lines.map((line) => (
        <SubjectRow key={line.subject} line={line} />
      ))}
    </ul>
  );
}

export function SubjectRow({ line }: { readonly line: SubjectLine }) {
  return (
    <li>
      <a class="row" href={buildHref('results', line.subject)}>
        <span class="title">
          <Text>{line.title || line.subject}</Text>
        </span>
        <span>
          <Gravity line={line} /> {line.state && showsState(line) && <State is={line.state} />}
        </span>
        <About line={line} />
        <Ago at={line.at} />
      </a>
    </li>
  );
}

function About({ line }: { readonly line: SubjectLine }) {
  const { type, subject, author, isOfIncident } = line;
  if (type === 'other' && isOfIncident) return <span class="about">part of an incident</span>;
  const kind = type === 'alert' ? describeAlert(line) : describeSubject(line);
  return (
    <span class="about named">
      {kind && <Text>{`${kind}${author ? ` by ${author}` : ''} · `}</Text>}
      <Name>{subject}</Name>
    </span>
  );
}

/** Beside the severity of an alert, the state of its tasks would read as its own. */
function showsState({ type, state, findings, unknownUpTo }: SubjectLine): boolean {
  return type !== 'alert' && (state !== 'done' || (Object.keys(findings).length === 0 && unknownUpTo === undefined));
}

/** `firing alert, investigation pending`. `Gravity` says if it no longer fires. */
function describeAlert(line: SubjectLine): string {
  const { status, state = 'done' } = line;
  const alert = status === 'resolved' || status === 'unreported' ? 'alert' : describeSubject(line);
  return state === 'done' ? alert : `${alert}, investigation ${INVESTIGATION_STATES[state] ?? state}`;
}

function Gravity({ line: { status, severity, findings, unknownUpTo } }: { readonly line: SubjectLine }) {
  if (status === 'resolved' || status === 'unreported') return <State is={status} />;
  if (severity) return <SeverityTag is={severity} />;
  return (
    <>
      <WorstFindings counts={findings} />
      {unknownUpTo && <span class="severity medium">findings unknown</span>}
    </>
  );
}

/** `merged pull request`; empty for other subjects. */
export function describeSubject({ type, status = '', firing = 1 }: SubjectLine | SubjectView): string {
  if (firing > 1) return count(firing, 'firing alert');
  return type === 'other' ? '' : `${status} ${formatType(type)}`.trim();
}

function formatType(type: string): string {
  return type.replace('-', ' ');
}
