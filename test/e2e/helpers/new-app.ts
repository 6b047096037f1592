import { App, Chart } from 'cdk8s';
import { parseAllDocuments } from 'yaml';
import { Edition, PatternApp, PatternDefaults } from '../../../lib';
import { AS_NAMESPACE_ADMIN } from './cluster';

/** The one series whose scenarios have the defaults of a program without an edition. */
const OLD_SERIES = 'postgresql-17';

/** Those of a new project. They aren't strict, because scenarios also try risky settings. */
export const NEW_DEFAULTS = { edition: Edition.V2027, strict: false };

/** Only the scenarios in traefik/ have an ingress controller, and the kind of its redirect to HTTPS. */
class AppWithoutTraefik extends PatternApp {
  public override synthYaml(): string {
    return super.synthYaml().split(/^---\n/m).filter((document) => !/^kind: Middleware$/m.test(document)).join('---\n');
  }
}

/** Returns an app with the defaults of a new project, except in the old series. */
export function newApp(): App {
  const { E2E_ENGINE, E2E_SERIES, E2E_OLD_DEFAULTS } = process.env;
  const app = new AppWithoutTraefik();
  PatternDefaults.of(app).set(E2E_OLD_DEFAULTS || `${E2E_ENGINE}-${E2E_SERIES}` === OLD_SERIES
    ? { namespaceAdmin: AS_NAMESPACE_ADMIN }
    : NEW_DEFAULTS);
  return app;
}

/** Returns the objects of a chart's app, which has the programs in a chart of their own. */
export const objectsIn = (chart: Chart): any[] =>
  parseAllDocuments(App.of(chart).synthYaml()).map((document) => document.toJS());
