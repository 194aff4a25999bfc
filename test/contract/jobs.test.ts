import { FakeJobs } from '../fakes/fake-jobs.ts';
import { jobsSuite } from './jobs.suite.ts';

// Real processes run by test/host/launcher.test.ts.
jobsSuite('memory', async () => ({ jobs: new FakeJobs({ isBusy: true }), close: async () => {} }));
