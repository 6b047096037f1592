import { App, IResolver } from 'cdk8s';
import { Account, Connection, Expose, IngressController, PatternApp, Tls } from '../../lib';
import { aChart, aWebApp, objectOf, objectsOf } from '../given';

const token = (index: number): string => `\${Token[TOKEN.${index}]}`;

/** Like that of AWS CDK, it resolves only whole values, and throws for a token without an output. */
function chartWith(values: string[]) {
  const resolver: IResolver = {
    resolve: (context) => {
      if (typeof context.value === 'string' && context.value.includes('${Token[')) {
        const value = values.find((_, index) => token(index) === context.value);
        if (value === undefined) {
          throw new Error(`no output for ${context.value}`);
        }
        context.replaceValue(value);
      }
    },
  };
  return aChart('shop', new App({ resolvers: [resolver] }));
}

describe('a token of AWS CDK', () => {
  test('gives the same manifests as its value', () => {
    const values = ['ghcr.io/acme/api:2', 'arn:aws:iam::123456789012:role/api', 's3.example.com', 'uploads', '10.0.0.0/16', 'shop.example.com'];
    const render = ([image, role, host, bucket, cidr, site]: string[]) => {
      const expose = Expose.ingress({ host: site, controller: IngressController.traefik(), tls: Tls.certManager('acme') });
      const app = aWebApp(chartWith(values), { image, expose, account: Account.aws(role), init: [{ name: 'first', image }] });
      app.connectTo(Connection.s3({ host, bucket, cidrs: [cidr] }));
      app.connectTo(Connection.external({ host, ports: [25], cidrs: [cidr] }));
      return objectsOf(app);
    };

    expect(render(values.map((_, index) => token(index)))).toEqual(render(values));
  });

  test('is checked by its value', () => {
    expect(() => aWebApp(chartWith(['api:latest']), { image: token(0) })).toThrow('image must not use the tag \'latest\'');
  });

  test('needs its value at once only in a prop that is checked', () => {
    const values: string[] = [];
    const app = aWebApp(chartWith(values), { args: [token(0)] });
    expect(() => aWebApp(chartWith(values), { image: token(0) })).toThrow('needs a resolver of the App that knows its value');
    values.push('late');

    expect(objectOf(app, 'Deployment', 'api').spec.template.spec.containers[0].args).toEqual(['late']);
  });
});

describe('a second copy of a peer dependency', () => {
  test('is named if its app can\'t render the library\'s objects', () => {
    const app = Object.assign(new App(), { resolvers: [{ resolve: () => undefined }] });

    expect(() => aWebApp(aChart('shop', app))).toThrow('different copies of the package \'cdk8s\'');
  });

  test('is named if its chart reads a field that the app lacks', () => {
    expect(() => (new PatternApp().node as any)._scopes).toThrow('npm pack');
  });
});
