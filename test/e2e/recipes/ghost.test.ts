// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:ghost main readme postgresql-17
// @set-up recipes/set-up.ts
import { randomUUID } from 'node:crypto';
import { ghost } from '../../../apps/recipes/ghost';
import { keepsItsData } from './keeps-its-data';

describe('Ghost, with a post and an upload', () => keepsItsData({
  recipe: ghost, name: 'ghost', port: 2368, host: 'news.example.com', page: '/ghost/api/admin/site/', standard: 'baseline',
  offline: {
    privacy__useTinfoil: 'true', updateCheck__url: '', explore__update_url: '',
    security__staffDeviceVerification: 'false', mail__transport: 'stub',
  },
  load: { method: 'GET', path: '/ghost/api/admin/posts/', seconds: 30 }, hasVolume: true,

  async signIn(browser) {
    const [email, password] = ['admin@example.com', randomUUID()];
    await browser.json('POST', '/ghost/api/admin/authentication/setup/', { setup: [{ name: 'Admin', email, password, blogTitle: 'News' }] });
    await browser.submit('/ghost/api/admin/session/', { username: email, password });
  },

  async store(browser, text) {
    const { posts } = await browser.json('POST', '/ghost/api/admin/posts/', { posts: [{ title: text, slug: 'note', status: 'published' }] });
    const { files } = await browser.upload('/ghost/api/admin/files/upload/', text);
    return [...posts, ...files].map(({ url }) => new URL(url).pathname);
  },
}));
