import { randomUUID } from 'node:crypto';
import { exec } from '../helpers/cluster';
import { Browser, fieldOf } from './browser';

/** The page of Django's admin site that lists the groups. */
export const GROUPS = '/admin/auth/group/';

/** Creates the administrator in a pod of the Deployment, and signs in. */
export async function signIn(browser: Browser, deployment = 'django'): Promise<void> {
  const password = randomUUID();
  const create = ['manage.py', 'createsuperuser', '--no-input', '--username=admin', '--email=admin@example.com'];
  await exec(`deployment/${deployment}`, ['env', `DJANGO_SUPERUSER_PASSWORD=${password}`, 'python', ...create]);
  const csrfmiddlewaretoken = fieldOf(await browser.get('/admin/login/'), 'csrfmiddlewaretoken');
  await browser.submit('/admin/login/', { csrfmiddlewaretoken, username: 'admin', password });
}

/** Adds a group, and returns the paths that show it. */
export async function addGroup(browser: Browser, name: string): Promise<string[]> {
  const csrfmiddlewaretoken = fieldOf(await browser.get(`${GROUPS}add/`), 'csrfmiddlewaretoken');
  // `_popup` keeps the name out of a cookie, from which the next page would show it
  await browser.submit(`${GROUPS}add/`, { csrfmiddlewaretoken, name, _popup: '1' });
  return [GROUPS];
}
