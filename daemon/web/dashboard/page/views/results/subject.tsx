import type { SubjectView } from '#protocols/api/results.ts';
import { describeFindingOverride, describeHeadOverride, formatDismissed } from '#protocols/display/dismissal-text.ts';
import {
  countBySeverity,
  countSerious,
  hasUnknownSerious,
  isUnfixed,
  UNKNOWN_FINDINGS,
} from '#protocols/display/results-text.ts';
import { formatPeriod } from '#protocols/work/period.ts';
import { count } from '../../parts/format.ts';
import { Heading } from '../../parts/heading.tsx';
import { Link } from '../../parts/link.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Redirect } from '../../parts/redirect.tsx';
import { ReviewCard } from '../../parts/review-card.tsx';
import { RoutineSwitch } from '../../parts/search-form.tsx';
import { SeverityTag } from '../../parts/severity.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { buildHref, route } from '../../router.ts';
import { isAboutEvents, useQuery } from '../../use-query.ts';
import { FindingCard } from './finding.tsx';
import { formatCost, ReviewCosts } from './review-costs.tsx';
import { describeSubject } from './subjects.tsx';
import { Timeline } from './timeline.tsx';

/** One pull request, issue or alert. An alert or a follow-up of an incident leads to that incident. */
export function SubjectPage({ id }: { readonly id: string }) {
  const { all, event } = route.value.query;
  const query = useQuery('subject', { subject: id, all, event }, { changes: isAboutEvents, isSearch: true });
  return (
    <QueryResult asked={query}>
      {(view) =>
        view.incident ? <Redirect to={buildHref('incidents', view.incident.id)} /> : <SubjectDetails view={view} />
      }
    </QueryResult>
  );
}

function SubjectDetails({ view }: { readonly view: SubjectView }) {
  const { subject, title, author, state, findings, links, hidden, omitted, review } = view;
  const cost = { tokens: view.tokens, nanoUsd: Math.round(view.costUsd * 1e9), isUnpriced: view.isUnpriced === true };
  const unfixed = findings.filter(isUnfixed);
  const serious = countSerious(countBySeverity(unfixed));
  return (
    <article class="subject">
      <Heading parent="Results" place={subject} title={title || subject} />
      <ul class="byline">
        {view.severity && (
          <li>
            <SeverityTag is={view.severity} />
          </li>
        )}
        {view.type !== 'other' && (
          <li>
            <Text>{`${describeSubject(view)}${author ? ` by ${author}` : ''}`}</Text>
          </li>
        )}
        <li>
          {state ? (
            <>
              tasks: <State is={state} />
            </>
          ) : (
            'no tasks'
          )}
        </li>
        {review?.state === 'reviewed' && <li>{review.head.slice(0, 7)} is reviewed</li>}
        {review?.state === 'skipped' && (
          <li>
            <Text>{`not reviewed: ${review.why}`}</Text>
          </li>
        )}
        <li>
          {formatCost(cost)}
          {view.costSince !== undefined && ` ${formatPeriod(view.costSince)}`}
        </li>
        {links.map(({ name, url }) => (
          <li key={name}>
            <Link to={url}>{`${name === 'forge' ? 'view' : name} on ${URL.parse(url)?.hostname ?? 'its source'}`}</Link>
          </li>
        ))}
      </ul>
      {view.status === 'merged' && serious > 0 && (
        <p class="card attention high">
          <strong>Merged with {count(serious, 'serious finding')} open</strong>
        </p>
      )}
      {view.unknownUpTo && (
        <p class={`card attention ${hasUnknownSerious(view) ? 'high' : 'medium'}`}>
          {`${findings.length > 0 ? 'Further findings' : 'The findings'} are ${UNKNOWN_FINDINGS}.`}
        </p>
      )}
      {view.dismissed && (
        <p class="card attention medium">
          <Text>{formatDismissed(view.dismissed)}</Text>
        </p>
      )}
      {view.overrides?.map((override) => (
        <p key={`${override.head} ${override.base} ${override.at}`} class="card attention medium">
          <Text>{`Commit ${describeHeadOverride(override)}`}</Text>
        </p>
      ))}
      {view.expiredOverrides?.map((override) => (
        <p key={`${override.remark} ${override.at}`} class="card attention medium">
          <Text>{`Earlier ${describeFindingOverride(override)}`}</Text>
        </p>
      ))}
      {(review?.state === 'pending' || review?.state === 'given-up') && <ReviewCard review={review} isOnSubject />}
      {omitted > 0 && <p class="banner">The timeline omits {count(omitted, 'older event')}.</p>}
      {findings.length > 0 && (
        <h2>
          {count(findings.length, 'finding')}
          <span class="quiet">, {unfixed.length} open</span>
        </h2>
      )}
      {findings.map((finding) => (
        <FindingCard
          key={[finding.id, finding.title, finding.path, finding.line, finding.state].join()}
          finding={finding}
        />
      ))}
      <ReviewCosts reviews={view.reviews} total={cost} />
      <h2>Timeline</h2>
      <Timeline entries={view.timeline} />
      <div class="filters">
        <RoutineSwitch />
        {hidden > 0 && <span class="quiet">({hidden} hidden)</span>}
      </div>
    </article>
  );
}
