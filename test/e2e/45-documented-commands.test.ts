// @engines main
import { settled } from './helpers/engine';
import { documentedCommands, runDocumented } from './helpers/documented-commands';
import { print, scenarioWhere } from './helpers/scenario';

const ENGINE = process.env.E2E_ENGINE ?? 'postgresql';

describe('the commands of "Connect, dump, inspect"', () => {
  scenarioWhere(ENGINE !== 'valkey', 'the page has no section for the engine', 'succeed in their order', async () => {
    const blocks = documentedCommands('how-to/connect-dump-inspect.md', ENGINE);
    await settled();
    const began = Date.now();
    await runDocumented(blocks);
    print(45, `${blocks.length} blocks of commands ran in ${((Date.now() - began) / 1000).toFixed(0)} s`);
  });
});
