// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:n8n main readme postgresql-17
// @set-up recipes/set-up.ts
import { randomUUID } from 'node:crypto';
import { n8n } from '../../../apps/recipes/n8n';
import { kubectl } from '../helpers/cluster';
import { keepsItsData } from './keeps-its-data';

describe('n8n in queue mode, with a job that a worker runs', () => keepsItsData({
  recipe: n8n, name: 'n8n', port: 5678, host: 'flows.example.com', page: '/rest/settings', standard: 'baseline',
  others: ['worker'],
  offline: {
    N8N_DIAGNOSTICS_ENABLED: 'false', N8N_VERSION_NOTIFICATIONS_ENABLED: 'false', N8N_TEMPLATES_ENABLED: 'false',
    N8N_COMMUNITY_PACKAGES_ENABLED: 'false', N8N_LICENSE_AUTO_RENEW_ENABLED: 'false', N8N_DISABLED_MODULES: 'mcp-registry',
  },
  load: { method: 'POST', path: '/webhook/note', seconds: 40 },

  async signIn(browser) {
    await browser.json('POST', '/rest/owner/setup', { email: 'admin@example.com', firstName: 'A', lastName: 'B', password: `A1${randomUUID()}` });
    const nodes = [
      { name: 'hook', type: 'n8n-nodes-base.webhook', typeVersion: 2, webhookId: randomUUID(), parameters: { httpMethod: 'POST', path: 'note', responseMode: 'lastNode' } },
      { name: 'reply', type: 'n8n-nodes-base.set', typeVersion: 3.4, parameters: { mode: 'raw', jsonOutput: '={ "id": {{ $execution.id }} }' } },
    ].map((node) => ({ ...node, id: randomUUID(), position: [0, 0] }));
    const connections = { hook: { main: [[{ node: 'reply', type: 'main', index: 0 }]] } };
    const { data } = await browser.json('POST', '/rest/workflows', { name: 'Note', nodes, connections, settings: {} });
    await browser.json('POST', `/rest/workflows/${data.id}/activate`, { versionId: data.versionId });
  },

  async store(browser, text) {
    const { id } = await browser.json('POST', '/webhook/note', { text });
    expect(await kubectl(['logs', 'deployment/worker'])).toContain(`Worker started execution ${id} `);
    return [`/rest/executions/${id}`];
  },
}));
