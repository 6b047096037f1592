// @engines postgresql-18
// @needs argo-cd build s3 traefik-definitions monitoring-definitions recipe:django readme valkey-9.1
// @set-up deploy/set-up.ts
import { argoCd } from './argo-cd';
import { describeNewProject } from './new-project';

describeNewProject(argoCd());
