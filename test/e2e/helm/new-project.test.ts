// @engines postgresql-18
// @needs helm build s3 traefik-definitions monitoring-definitions recipe:django readme valkey-9.1
// @set-up deploy/set-up.ts
import { NAMESPACE, get } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { scenario } from '../helpers/scenario';
import { RunningProject } from '../starter/running-project';
import { HELM } from './release';

const [synth, install, upgrade, rollBack] = documentedCommands('how-to/deploy.md', 'With Helm');
const project = new RunningProject();
const type = (...blocks: string[]): Promise<string> =>
  project.type([`helm() { command ${HELM} --namespace ${NAMESPACE} "$@"; }`, ...blocks].join('\n'));

describe('the production stage of a new project, with the manual\'s commands for Helm', () => {
  scenario('is installed', async () => {
    await project.prepare();

    await type(synth, install);

    await project.addFirstRow();
    expect(await type(`npx --no-install cdk8s-patterns status -n ${NAMESPACE}`)).toMatch(/database +database +done/);
  });

  scenario('gets a release with a migration', async () => {
    project.editRelease();

    await type(synth, upgrade);

    await project.expectRelease();
  });

  scenario('is rolled back', async () => {
    await type(rollBack);

    expect(JSON.stringify((await get('deployment/web')).spec)).not.toContain('"RELEASE"');
  });

  scenario('keeps the namespace and the claims when it is uninstalled', async () => {
    await type('helm uninstall shop');

    await project.expectDataKept();
  });
});
