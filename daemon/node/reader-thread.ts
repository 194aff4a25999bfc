// Entry point of the thread that verifies webhooks and encodes them as records.
import { parentPort } from 'node:worker_threads';
import { prepareDelivery } from '#roles/aggregator/prepare-delivery.ts';
import { serveReads } from '../web/http/webhooks/reader-messages.ts';

if (parentPort !== null) serveReads(parentPort, prepareDelivery);
