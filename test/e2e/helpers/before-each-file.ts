import { prepareApp } from './shared-app';

beforeAll(prepareApp);
