import type { Notice } from '../../../protocols/effects/notice.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { getEventTitle } from '../../policy/title.ts';
import { linkTo } from './event-notice.ts';
import { COLOURS, shorten } from './style.ts';

const STYLES = {
  firing: { title: 'Firing', colour: COLOURS.red },
  changed: { title: 'Still firing', colour: COLOURS.yellow },
  again: { title: 'Firing again', colour: COLOURS.red },
  resolved: { title: 'Resolved', colour: COLOURS.green },
} as const;
export type AlertState = keyof typeof STYLES;

const MAX_NAME_CHARACTERS = 200;
const MAX_SUMMARY_CHARACTERS = 700;
/** The labels that say where an alert fires. */
const PLACE_LABELS = ['cluster', 'namespace', 'service'];

/** Builds a message of an alert's thread from one notification about it. */
export function buildAlertNotice(event: MeshEvent, state: AlertState): Notice {
  const { title, colour } = STYLES[state];
  const { labels = {}, summary = '' } = event.data.alert ?? {};
  const place = PLACE_LABELS.flatMap((name) => (labels[name] === undefined ? [] : [`${name}=${labels[name]}`]));
  const facts = [...(event.severity === undefined ? [] : [`severity=${event.severity}`]), ...place].join(', ');
  return {
    title: `${title}: ${shorten(getEventTitle(event), MAX_NAME_CHARACTERS)}`,
    text: `${shorten(summary, MAX_SUMMARY_CHARACTERS)}\n${shorten(facts, MAX_NAME_CHARACTERS)}`.trim(),
    colour,
    ...linkTo(event),
  };
}
