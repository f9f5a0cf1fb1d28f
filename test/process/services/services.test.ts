/** Runs the services suite over TCP, with nodes in this process and the child nodes that they spawn. */
import { describe } from 'mocha';
import { RealCluster } from '../../support/services/real.ts';
import { servicesSuite } from '../../support/services/services-suite.ts';

describe('services over TCP', () => {
  servicesSuite((options) => new RealCluster(options));
});
