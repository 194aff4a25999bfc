import { hash } from 'node:crypto';
import type { JsonObject } from '#lib/json.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Source } from '#protocols/names.ts';
import type { DeliveryRequest } from '../ports/ingest.ts';
import { hashContent } from './alerts/group.ts';
import { GITEA_SENDER } from './gitea/sender.ts';
import { GITHUB_SENDER } from './github/sender.ts';
import type { DeliveryIdentity, WebhookSender } from './sender.ts';
import { HEX_FORM, verifyBearer, verifySignature } from './verify.ts';

export const SENDERS: Readonly<Record<Source, WebhookSender>> = {
  github: GITHUB_SENDER,
  gitea: GITEA_SENDER,
  // Alertmanager signs nothing: https://prometheus.io/docs/alerting/latest/configuration/#http_config
  alertmanager: { verify: verifyBearer, identify: identifyAlerts },
  grafana: { verify: createSignedOrBearerVerifier('x-grafana-alerting-signature'), identify: identifyAlerts },
  gitlens: {
    verify: createSignedOrBearerVerifier('x-sig'),
    identify: ({ source, body }) => toIdentity(source, hash('sha256', body).slice(0, 32)),
  },
};

function identifyAlerts({ source }: DeliveryRequest, payload: JsonObject): DeliveryIdentity {
  return toIdentity(source, hashContent(payload));
}

/** @param digest of what identifies the delivery, because the source gives it no id */
function toIdentity(source: Source, digest: string): DeliveryIdentity {
  return { event: '', id: `${source}:${digest}` as EventId };
}

/** Verifies the signature if there is one, otherwise the bearer secret, for senders that cannot sign. */
function createSignedOrBearerVerifier(header: string): WebhookSender['verify'] {
  return (request, secrets) => {
    const signature = request.headers[header];
    return signature === undefined
      ? verifyBearer(request, secrets)
      : verifySignature(request.body, signature, secrets, HEX_FORM);
  };
}
