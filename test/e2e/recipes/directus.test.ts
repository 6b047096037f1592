// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:directus recipe:seaweedfs main readme postgresql-17
// @set-up recipes/set-up.ts
import { directus } from '../../../apps/recipes/directus';
import { generatedKey } from './deploy';
import { keepsItsData } from './keeps-its-data';

describe('Directus, with an upload in SeaweedFS', () => keepsItsData({
  recipe: directus, name: 'directus', port: 8055, host: 'cms.example.com', page: '/server/ping',
  others: ['seaweedfs'],
  offline: { TELEMETRY: 'false', PM2_DISABLE_VERSION_CHECK: 'true' },

  async signIn(browser) {
    await browser.json('POST', '/auth/login', { email: 'admin@example.com', password: await generatedKey('admin'), mode: 'session' });
  },

  async store(browser, text) {
    const { data } = await browser.upload('/files', text);
    expect(data.storage).toBe('s3');
    return [`/assets/${data.id}`];
  },
}));
