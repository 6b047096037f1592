// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:spring-boot main readme postgresql-17
// @set-up recipes/set-up.ts
import { springBoot } from '../../../apps/recipes/spring-boot';
import { keepsItsData } from './keeps-its-data';

describe('the starter of Spring Boot, with a note', () => keepsItsData({
  recipe: springBoot, name: 'spring-boot', port: 8080, host: 'app.example.com', page: '/notes',
  load: { method: 'GET', path: '/notes', seconds: 40 },

  async store(browser, text) {
    await browser.send('POST', '/notes', text);
    return ['/notes'];
  },
}));
