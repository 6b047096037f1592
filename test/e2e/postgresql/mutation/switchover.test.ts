// @engines postgresql-18
// @needs readme postgresql-17
import { testMissingPreStop } from '../../helpers/missing-pre-stop';

testMissingPreStop();
