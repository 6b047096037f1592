import { confirmEmptying } from '../../../lib/cli/cluster/stages/emptying';

const confirm = (namespace: string, options: object): Promise<void> =>
  confirmEmptying({ namespace } as any, { options, warn: () => {} } as any, 'drops all tables');

describe('a loss of data outside of a stage', () => {
  test.each([
    ['shop', {}], ['shop-production', { namespace: 'shop-production' }],
  ])('stops in %s with %j, until it is confirmed or allowed', async (namespace, options) => {
    await expect(confirm(namespace, options)).rejects.toThrow('--allow unconfirmed-loss');
    await expect(confirm(namespace, { ...options, confirm: namespace })).resolves.toBeUndefined();
    await expect(confirm(namespace, { ...options, allow: ['unconfirmed-loss'] })).resolves.toBeUndefined();
  });

  test('goes on in another namespace that the user has named', () =>
    expect(confirm('trial', { namespace: 'trial' })).resolves.toBeUndefined());
});
