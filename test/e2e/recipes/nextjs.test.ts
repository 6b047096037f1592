// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:nextjs main readme postgresql-17
// @set-up recipes/set-up.ts
import { nextjs } from '../../../apps/recipes/nextjs';
import { keepsItsData } from './keeps-its-data';

describe('the starter of Next.js, with a note', () => keepsItsData({
  recipe: nextjs, name: 'nextjs', port: 3000, host: 'app.example.com', page: '/',
  offline: { NEXT_TELEMETRY_DISABLED: '1' },

  async store(browser, text) {
    await browser.send('POST', '/notes', text);
    return ['/notes'];
  },
}));
