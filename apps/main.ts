import { PatternApp, PatternDefaults } from '../lib';
import { Blog } from './blog/blog';
import { Events } from './events/events';
import { Jobs } from './jobs/jobs';
import { Pipeline } from './pipeline/pipeline';
import { Shop } from './shop/shop';

const app = new PatternApp();
// They run on any cluster, also one without an object store. docs/how-to/backup.md adds backups.
PatternDefaults.of(app).acknowledge('missing-backup', 'the examples have no data to lose');
new Shop(app, 'shop');
new Events(app, 'events');
new Blog(app, 'blog');
new Pipeline(app, 'pipeline');
new Jobs(app, 'jobs');
app.synth();
