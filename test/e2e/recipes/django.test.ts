// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:django main readme postgresql-17
// @set-up recipes/set-up.ts
import { randomUUID } from 'node:crypto';
import { django } from '../../../apps/recipes/django';
import { exec } from '../helpers/cluster';
import { fieldOf } from './browser';
import { keepsItsData } from './keeps-its-data';

describe('the starter of Django, with a group in its admin site', () => keepsItsData({
  recipe: django, name: 'django', port: 8000, host: 'app.example.com', page: '/admin/login/',
  load: { method: 'GET', path: '/admin/auth/group/', seconds: 40 },

  async signIn(browser) {
    const password = randomUUID();
    const create = ['python', 'manage.py', 'createsuperuser', '--no-input', '--username=admin', '--email=admin@example.com'];
    await exec('deployment/django', ['env', `DJANGO_SUPERUSER_PASSWORD=${password}`, ...create]);
    const csrfmiddlewaretoken = fieldOf(await browser.get('/admin/login/'), 'csrfmiddlewaretoken');
    await browser.submit('/admin/login/', { csrfmiddlewaretoken, username: 'admin', password });
  },

  async store(browser, name) {
    const csrfmiddlewaretoken = fieldOf(await browser.get('/admin/auth/group/add/'), 'csrfmiddlewaretoken');
    // `_popup` keeps the name out of a cookie, from which the next page would show it
    await browser.submit('/admin/auth/group/add/', { csrfmiddlewaretoken, name, _popup: '1' });
    return ['/admin/auth/group/'];
  },
}));
