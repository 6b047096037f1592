// @engines postgresql-18
// @needs argo-cd readme postgresql-17 valkey-9.1 s3 monitoring-definitions expansion
// @set-up deploy/set-up.ts
import { argoCd } from './argo-cd';
import { describeLife } from './life';

describeLife(argoCd());
