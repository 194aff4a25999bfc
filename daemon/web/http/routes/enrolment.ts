import {
  ENROLMENT_PATH,
  type EnrolmentReply,
  EnrolmentReplySchema,
  type EnrolmentRequest,
  EnrolmentRequestSchema,
} from '#protocols/orgs/enrolment.ts';
import type { Routes } from '../app.ts';

/** Fits the longest signed request. */
const MAX_BODY_BYTES = 96 * 1_024;

/** The route of an issuer. It needs no token: the request is signed by its sender. */
export function enrolmentRoutes(enrol: (request: EnrolmentRequest) => Promise<EnrolmentReply>): Routes {
  return (app) => {
    const schema = {
      summary: 'Issue a credential to a node of this org, in exchange for an invite or its current credential',
      body: EnrolmentRequestSchema,
      response: { 200: EnrolmentReplySchema },
    };
    const config = { open: true, reveals: true };
    app.post(ENROLMENT_PATH, { bodyLimit: MAX_BODY_BYTES, config, schema }, (request) => enrol(request.body));
  };
}
