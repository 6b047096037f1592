// No test starts the kubectl of this machine as a proxy. Commands then read through the test's stand-in for kubectl.
jest.mock('../../lib/cli/cluster/api/proxy', () => ({
  ApiProxy: class {
    public isServing = async () => false;
  },
}));
