import { App } from 'cdk8s';
import { PatternApp, PatternDefaults } from '../../lib';
import { Alertmanager } from './alertmanager/alertmanager';
import { Authentik } from './authentik/authentik';
import { Dex } from './dex/dex';
import { Grafana } from './grafana/grafana';
import { Immich } from './immich/immich';
import { Keycloak } from './keycloak/keycloak';
import { Mattermost } from './mattermost/mattermost';
import { Netbox } from './netbox/netbox';
import { Podinfo } from './podinfo/podinfo';
import { Registry } from './registry/registry';

/** The default variant of an app. */
export const USUAL = 'usual';

/** The variants of each application, because some options exclude each other. Each variant is its own app, as names are the same. */
const FORMS: { [app: string]: { [form: string]: (app: App) => unknown } } = {
  podinfo: { [USUAL]: (app) => new Podinfo(app, 'podinfo'), proxied: (app) => new Podinfo(app, 'podinfo-proxied', { proxied: true }) },
  grafana: { [USUAL]: (app) => new Grafana(app, 'grafana'), single: (app) => new Grafana(app, 'grafana-single', { single: true }) },
  mattermost: { [USUAL]: (app) => new Mattermost(app, 'mattermost'), managed: (app) => new Mattermost(app, 'mattermost-managed', { managed: true }) },
  keycloak: { [USUAL]: (app) => new Keycloak(app, 'keycloak'), managed: (app) => new Keycloak(app, 'keycloak-managed', { managed: true }) },
  netbox: { [USUAL]: (app) => new Netbox(app, 'netbox'), managed: (app) => new Netbox(app, 'netbox-managed', { managed: true }) },
  authentik: { [USUAL]: (app) => new Authentik(app, 'authentik'), managed: (app) => new Authentik(app, 'authentik-managed', { managed: true }) },
  alertmanager: { [USUAL]: (app) => new Alertmanager(app, 'alertmanager') },
  registry: { [USUAL]: (app) => new Registry(app, 'registry'), managed: (app) => new Registry(app, 'registry-managed', { managed: true }) },
  dex: { [USUAL]: (app) => new Dex(app, 'dex') },
  immich: { [USUAL]: (app) => new Immich(app, 'immich') },
};

/** A variant of an application. */
export interface Variant {
  readonly name: string;
  readonly form: string;
  readonly make: (outdir?: string) => App;
}

export const VARIANTS: Variant[] = Object.entries(FORMS).flatMap(([name, forms]) => Object.entries(forms).map(([form, fill]) => ({
  name, form,
  make: (outdir) => {
    const app = new PatternApp({ outdir });
    PatternDefaults.of(app).set({ strict: true });
    fill(app);
    return app;
  },
})));
