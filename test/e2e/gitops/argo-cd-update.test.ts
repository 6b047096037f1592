// @engines postgresql-18
// @needs argo-cd readme postgresql-17 valkey-9.1 s3 monitoring-definitions
// @set-up deploy/set-up.ts
import { argoCd } from './argo-cd';
import { describeUpdate } from './update';

describeUpdate(argoCd());
