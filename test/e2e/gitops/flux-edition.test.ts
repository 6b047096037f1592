// @engines postgresql-18
// @needs flux readme postgresql-17
// @set-up deploy/set-up.ts
import { describeEdition } from './edition';
import { flux } from './flux';

describeEdition(flux);
