// @engines mysql-9.7 rabbitmq-4.3
// @needs argo-cd
// @set-up deploy/set-up.ts
import { argoCd } from './argo-cd';
import { describeEngine } from './engine';

describeEngine(argoCd());
