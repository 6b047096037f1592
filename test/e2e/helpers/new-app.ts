import { App, Chart } from 'cdk8s';
import { parseAllDocuments } from 'yaml';
import { PatternApp, PatternDefaults } from '../../../lib';

/** Not strict, because scenarios also try risky settings. */
export const NEW_DEFAULTS = { strict: false };

/** Only the scenarios in traefik/ have an ingress controller, and the kind of its redirect to HTTPS. */
class AppWithoutTraefik extends PatternApp {
  public override synthYaml(): string {
    return super.synthYaml().split(/^---\n/m).filter((document) => !/^kind: Middleware$/m.test(document)).join('---\n');
  }
}

/** Returns the app of a scenario. */
export function newApp(): App {
  const app = new AppWithoutTraefik();
  PatternDefaults.of(app).set(NEW_DEFAULTS);
  return app;
}

/** Returns the objects of a chart's app, which has the programs in a chart of their own. */
export const objectsIn = (chart: Chart): any[] =>
  parseAllDocuments(App.of(chart).synthYaml()).map((document) => document.toJS());
