// @engines postgresql-18
// @needs flux build s3 traefik-definitions monitoring-definitions recipe:django readme valkey-9.1
// @set-up deploy/set-up.ts
import { flux } from './flux';
import { describeNewProject } from './new-project';

describeNewProject(flux);
