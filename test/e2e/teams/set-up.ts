export { default } from '../deploy/set-up';
