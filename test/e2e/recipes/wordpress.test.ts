// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:wordpress main readme postgresql-17
// @set-up recipes/set-up.ts
import { randomUUID } from 'node:crypto';
import { wordpress } from '../../../apps/recipes/wordpress';
import { keepsItsData } from './keeps-its-data';

describe('WordPress, with a post and an upload', () => keepsItsData({
  recipe: wordpress, name: 'wordpress', port: 80, host: 'blog.example.com', page: '/',
  offline: { WORDPRESS_CONFIG_EXTRA: "define('WP_HTTP_BLOCK_EXTERNAL', true); define('DISABLE_WP_CRON', true);" },

  async signIn(browser) {
    const password = randomUUID();
    const site = { weblog_title: 'Blog', user_name: 'admin', admin_email: 'admin@example.com', blog_public: '0' };
    await browser.submit('/wp-admin/install.php?step=2', { ...site, admin_password: password, admin_password2: password });
    await browser.submit('/wp-login.php', { log: 'admin', pwd: password });
    browser.headers['x-wp-nonce'] = await browser.get('/wp-admin/admin-ajax.php?action=rest-nonce');
  },

  async store(browser, text) {
    const post = await browser.json('POST', '/?rest_route=/wp/v2/posts', { title: 'Note', content: text, status: 'publish' });
    const upload = await browser.upload('/?rest_route=/wp/v2/media', text);
    return [`/?p=${post.id}`, new URL(upload.source_url).pathname];
  },
}));
