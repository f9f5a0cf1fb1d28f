/** The services over TCP: nodes of this process, and nodes that they spawn. */
import { describe } from 'mocha';
import { RealCluster } from '../../support/services/real.ts';
import { servicesSuite } from '../../support/services/services-suite.ts';

describe('services over TCP', () => {
  servicesSuite((options) => new RealCluster(options));
});
