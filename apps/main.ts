import { Edition, PatternApp, PatternDefaults } from '../lib';
import { Blog } from './blog/blog';
import { Events } from './events/events';
import { Jobs } from './jobs/jobs';
import { Pipeline } from './pipeline/pipeline';
import { Shop } from './shop/shop';

const app = new PatternApp();
PatternDefaults.of(app).set({ edition: Edition.V2027 });
new Shop(app, 'shop');
new Events(app, 'events');
new Blog(app, 'blog');
new Pipeline(app, 'pipeline');
new Jobs(app, 'jobs');
app.synth();
