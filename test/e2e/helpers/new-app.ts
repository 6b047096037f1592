import type { App } from 'cdk8s';
import { Edition, PatternApp, PatternDefaults } from '../../../lib';
import { AS_NAMESPACE_ADMIN } from './cluster';

/** The one series whose scenarios have the defaults of a program without an edition. */
const OLD_SERIES = 'postgresql-17';

/** Only the scenarios in traefik/ have an ingress controller, and the kind of its redirect to HTTPS. */
class AppWithoutTraefik extends PatternApp {
  public override synthYaml(): string {
    return super.synthYaml().split(/^---\n/m).filter((document) => !/^kind: Middleware$/m.test(document)).join('---\n');
  }
}

/** Returns an app with the defaults of a new project. It isn't strict, because scenarios also try risky settings. */
export function newApp(): App {
  const { E2E_ENGINE, E2E_SERIES, E2E_OLD_DEFAULTS } = process.env;
  const app = new AppWithoutTraefik();
  PatternDefaults.of(app).set(E2E_OLD_DEFAULTS || `${E2E_ENGINE}-${E2E_SERIES}` === OLD_SERIES
    ? { namespaceAdmin: AS_NAMESPACE_ADMIN }
    : { edition: Edition.V2027, strict: false });
  return app;
}
