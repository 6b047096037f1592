// @engines main
import { settled } from './helpers/engine';
import { documentedCommands, runDocumented } from './helpers/documented-commands';
import { print, scenarioWhere } from './helpers/scenario';

const ENGINE = process.env.E2E_ENGINE ?? 'postgresql';
const PAGES: Record<string, string> = {
  postgresql: 'how-to/postgresql.md', mysql: 'how-to/mysql.md', rabbitmq: 'how-to/rabbitmq.md',
};

describe('the commands of "Inspect the cluster"', () => {
  scenarioWhere(ENGINE in PAGES, 'its page has no such section', 'succeed in their order', async () => {
    const blocks = documentedCommands(PAGES[ENGINE], 'Inspect the cluster');
    await settled();
    const began = Date.now();
    await runDocumented(blocks);
    print(45, `${blocks.length} blocks of commands ran in ${((Date.now() - began) / 1000).toFixed(0)} s`);
  });
});
