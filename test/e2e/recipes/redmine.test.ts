// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:redmine main readme postgresql-17
// @set-up recipes/set-up.ts
import { randomUUID } from 'node:crypto';
import { redmine } from '../../../apps/recipes/redmine';
import { fieldOf } from './browser';
import { keepsItsData } from './keeps-its-data';

describe('Redmine, with a project and a file', () => keepsItsData({
  recipe: redmine, name: 'redmine', port: 3000, host: 'issues.example.com', page: '/login', standard: 'baseline',

  async signIn(browser) {
    const submit = async (page: string, fields: Record<string, string>): Promise<string> =>
      browser.submit(page, { ...fields, authenticity_token: fieldOf(await browser.get(page), 'authenticity_token') });
    const password = randomUUID();
    await submit('/login', { username: 'admin', password: 'admin' });
    await submit('/my/password', { password: 'admin', new_password: password, new_password_confirmation: password });
    await submit('/settings/edit', { 'settings[rest_api_enabled]': '1' });
    browser.headers.authorization = `Basic ${btoa(`admin:${password}`)}`;
  },

  async store(browser, text) {
    const { project } = await browser.json('POST', '/projects.json', { project: { name: text, identifier: `p${Date.now()}` } });
    const { upload } = JSON.parse(await browser.send('POST', '/uploads.json?filename=note.txt', text, 'application/octet-stream'));
    await browser.submit(`/projects/${project.id}/files.json`, { 'file[token]': upload.token });
    return [`/projects/${project.id}`, `/attachments/download/${upload.id}/note.txt`];
  },
}));
