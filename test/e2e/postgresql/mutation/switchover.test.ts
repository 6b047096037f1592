import { testMissingPreStop } from '../../helpers/missing-pre-stop';

testMissingPreStop();
