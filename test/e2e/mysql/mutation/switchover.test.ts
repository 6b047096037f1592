// @engines mysql-9.7
// @mutates 04-lost-primary
import { testMissingPreStop } from '../../helpers/missing-pre-stop';

testMissingPreStop();
