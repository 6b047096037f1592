// @engines mysql-9.7
import { testMissingPreStop } from '../../helpers/missing-pre-stop';

testMissingPreStop();
