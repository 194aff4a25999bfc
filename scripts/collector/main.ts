// npm run rig:collector: builds the collector that test/host sends traces to. That takes longer than a test may.
import { installCollector } from './install.ts';

console.log(`The OpenTelemetry Collector is ${await installCollector()}`);
