// @engines postgresql-18
// @needs kubelet test/e2e/drivers/haproxy.image recipe:django main readme postgresql-17
// @set-up recipes/set-up.ts
import { django } from '../../../apps/recipes/django';
import { GROUPS, addGroup, signIn } from './django-admin';
import { keepsItsData } from './keeps-its-data';

describe('the starter of Django, with a group in its admin site', () => keepsItsData({
  recipe: django, name: 'django', port: 8000, host: 'app.example.com', page: '/admin/login/',
  load: { method: 'GET', path: GROUPS, seconds: 40 },
  signIn, store: addGroup,
}));
