import { PatternApp, PatternDefaults } from '../../lib';

/** What differs between clusters. */
export interface Platform {
  /** The addresses of the Service `kubernetes` and of its endpoints. */
  readonly apiServer: string[];
  /** The managed PostgreSQL of production. */
  readonly database: { readonly host: string; readonly cidrs: string[] };
}

export const PLATFORM: Platform = {
  apiServer: ['10.96.0.1/32', '192.0.2.0/28'],
  database: { host: 'feeds.abc123.eu-central-1.rds.amazonaws.com', cidrs: ['10.20.0.0/16'] },
};

/** The App of one team, with the company's defaults. It is all the code that teams have in common. */
export function teamApp(team: string, platform: Platform, folder = process.env.CDK8S_OUTDIR ?? 'dist'): PatternApp {
  const app = new PatternApp({ outdir: `${folder}/${team}` });
  PatternDefaults.of(app).set({
    labels: { 'example.com/team': team },
    requiredLabels: ['example.com/team'],
    apiServer: { cidrs: platform.apiServer },
  });
  return app;
}
