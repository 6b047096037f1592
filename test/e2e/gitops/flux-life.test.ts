// @engines postgresql-18
// @needs flux readme postgresql-17 valkey-9.1 s3 monitoring-definitions expansion
// @set-up deploy/set-up.ts
import { flux } from './flux';
import { describeLife } from './life';

describeLife(flux);
