// @engines mysql-9.7 rabbitmq-4.3
// @needs flux
// @set-up deploy/set-up.ts
import { describeEngine } from './engine';
import { flux } from './flux';

describeEngine(flux);
