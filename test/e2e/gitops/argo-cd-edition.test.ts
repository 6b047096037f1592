// @engines postgresql-18
// @needs argo-cd readme postgresql-17
// @set-up deploy/set-up.ts
import { argoCd } from './argo-cd';
import { describeEdition } from './edition';

describeEdition(argoCd());
