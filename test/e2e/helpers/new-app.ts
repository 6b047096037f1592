import { App } from 'cdk8s';
import { PatternDefaults } from '../../../lib';
import { AS_NAMESPACE_ADMIN } from './cluster';

/** Returns an app whose Roles the account of this run may grant. */
export function newApp(): App {
  const app = new App();
  if (AS_NAMESPACE_ADMIN) PatternDefaults.of(app).set({ namespaceAdmin: true });
  return app;
}
