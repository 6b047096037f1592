// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:synapse main readme postgresql-17
// @set-up recipes/set-up.ts
import { createHmac, randomUUID } from 'node:crypto';
import { synapse } from '../../../apps/recipes/synapse';
import { generatedKey } from './deploy';
import { keepsItsData } from './keeps-its-data';

describe('Synapse, with a message and an upload', () => keepsItsData({
  recipe: synapse, name: 'synapse', port: 8008, host: 'matrix.example.com', page: '/_matrix/client/versions',

  async signIn(browser) {
    const { nonce } = await browser.json('GET', '/_synapse/admin/v1/register');
    const [username, password] = ['alice', randomUUID()];
    const mac = createHmac('sha1', await generatedKey('registration')).update([nonce, username, password, 'notadmin'].join('\0')).digest('hex');
    const user = await browser.json('POST', '/_synapse/admin/v1/register', { nonce, username, password, mac });
    browser.headers.authorization = `Bearer ${user.access_token}`;
  },

  async store(browser, text) {
    const created = await browser.json('POST', '/_matrix/client/v3/createRoom', {});
    const room = `/_matrix/client/v3/rooms/${created.room_id}`;
    const message = await browser.json('PUT', `${room}/send/m.room.message/${randomUUID()}`, { msgtype: 'm.text', body: text });
    const upload = JSON.parse(await browser.send('POST', '/_matrix/media/v3/upload', text));
    return [`${room}/event/${message.event_id}`, upload.content_uri.replace('mxc://', '/_matrix/client/v1/media/download/')];
  },
}));
