import { expectDetected } from '../e2e/helpers/mutation';

jest.mock('../e2e/helpers/scenario', () => ({ print: jest.fn() }));

describe('a missing guarantee', () => {
  test('is detected by a check that fails, and not by one that passes', async () => {
    await expectDetected('no fence', () => expect(1).toBe(0));
    await expect(expectDetected('no fence', () => {})).rejects.toThrow('passes without the guarantee');
  });

  test.each([
    new Error('inconclusive: too few rows'),
    new Error('kubectl exec client: exit 1: not found'),
    new TypeError('rows is undefined'),
  ])('is not detected by %s', async (error) => {
    await expect(expectDetected('no fence', () => Promise.reject(error))).rejects.toBe(error);
  });
});
