import { hash } from 'node:crypto';
import { isEventId } from '../../protocols/event-id.ts';
import type { EventId } from '../../protocols/ids.ts';
import type { Source } from '../../protocols/names.ts';
import type { DeliveryRequest } from '../ports/ingest.ts';
import { contentOf } from './alerts/group.ts';
import type { JsonObject } from './json.ts';
import { type Verification, verifyBearer, verifySignature } from './verify.ts';

/** The source's name for the event, empty if it has none, and the event id `<source>:<delivery id>`. */
export interface Identity {
  readonly event: string;
  readonly id: EventId;
}

/** How a source authenticates itself, and how its deliveries are told apart. */
export interface Sender {
  readonly verify: (request: DeliveryRequest, secrets: readonly string[]) => Verification;
  /** @returns the name of a header instead if that header is missing or malformed */
  readonly identify: (request: DeliveryRequest, payload: JsonObject) => Identity | string;
}

const EVENT_NAME = /^[a-z][a-z0-9_]{0,63}$/;

/** Grafana sends only the digits. */
const HEX_FORM = /^(?:sha256=)?([0-9a-f]{64})$/;

export const SENDERS: Readonly<Record<Source, Sender>> = {
  github: {
    verify: ({ body, headers }, secrets) => verifySignature(body, headers['x-hub-signature-256'], secrets),
    identify: ({ headers }) => {
      const event = headers['x-github-event'] ?? '';
      const id = `github:${headers['x-github-delivery'] ?? ''}`;
      if (!EVENT_NAME.test(event)) return 'x-github-event';
      return isEventId(id) ? { event, id } : 'x-github-delivery';
    },
  },
  // Alertmanager signs nothing: https://prometheus.io/docs/alerting/latest/configuration/#http_config
  alertmanager: { verify: verifyBearer, identify: identifyAlerts },
  grafana: { verify: signedOrBearer('x-grafana-alerting-signature'), identify: identifyAlerts },
  gitlens: {
    verify: signedOrBearer('x-sig'),
    identify: ({ source, body }) => identityOf(source, hash('sha256', body).slice(0, 32)),
  },
};

function identifyAlerts({ source }: DeliveryRequest, payload: JsonObject): Identity {
  return identityOf(source, contentOf(payload));
}

/** @param digest of what identifies the delivery, because the source gives it no id */
function identityOf(source: Source, digest: string): Identity {
  return { event: '', id: `${source}:${digest}` as EventId };
}

/**
 * Accepts a signature if there is one. Otherwise the secret itself must be sent, as other senders and older versions
 * do.
 */
function signedOrBearer(header: string): Sender['verify'] {
  return (request, secrets) => {
    const signature = request.headers[header];
    return signature === undefined
      ? verifyBearer(request, secrets)
      : verifySignature(request.body, signature, secrets, HEX_FORM);
  };
}
