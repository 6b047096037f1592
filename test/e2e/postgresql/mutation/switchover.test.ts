// @engines postgresql-18
// @needs readme postgresql-17
// @mutates 04-lost-primary
import { testMissingPreStop } from '../../helpers/missing-pre-stop';

testMissingPreStop();
