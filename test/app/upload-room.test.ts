import { Size } from 'cdk8s';
import { Expose, Exposure, IngressController, Tls, Volume } from '../../lib';
import { aChart, aWebApp, objectOf } from '../given';

const uploads = (options: object, name = 'api') => Expose.ingress({
  name, host: `${name}.example.com`, tls: Tls.fromSecret('shop'), controller: IngressController.nginx(), ...options,
});
const upTo = (mebibytes: number, name?: string) => uploads({ maxBodySize: Size.mebibytes(mebibytes) }, name);

/** The size of `/tmp`, and the request and the limit of the container's disk. */
function roomOf(app): (string | undefined)[] {
  const { volumes, containers: [{ resources, volumeMounts }] } = objectOf(app, 'Deployment', 'api').spec.template.spec;
  const tmp = volumeMounts?.find(({ mountPath }) => mountPath === '/tmp')?.name;
  const size = volumes?.find(({ name }) => name === tmp)?.emptyDir.sizeLimit;
  return [size, resources.requests['ephemeral-storage'], resources.limits['ephemeral-storage']];
}

describe('the pods behind an Ingress', () => {
  test.each([
    [{ expose: upTo(10) }, ['64Mi', '256Mi', '256Mi']],
    [{ expose: upTo(100) }, ['200Mi', '456Mi', '456Mi']],
    [{ expose: uploads({ annotations: { 'nginx.ingress.kubernetes.io/proxy-body-size': '100M' } }) },
      ['200Mi', '456Mi', '456Mi']],
    [{ expose: upTo(5120) }, ['10Gi', '2304Mi', '10496Mi']],
    [{ expose: upTo(5120), security: { asBuilt: 'it needs root' } }, [undefined, '2304Mi', '12Gi']],
  ])('have room for two of its largest uploads: %#', (props, room) => {
    expect(roomOf(aWebApp(aChart(), props))).toEqual(room);
  });

  test('follow the largest of several, also of a later Exposure', () => {
    const chart = aChart();
    const target = aWebApp(chart, { expose: upTo(100) });
    [500, 200].forEach((size) => new Exposure(chart, `up-to-${size}`, { target, expose: upTo(size, `up-${size}`) }));

    expect(roomOf(target)).toEqual(['1000Mi', '1256Mi', '1256Mi']);
  });

  test('keep a volume of their own', () => {
    const volumes = { '/tmp': Volume.scratch(Size.mebibytes(100)) };

    expect(roomOf(aWebApp(aChart(), { expose: upTo(5120), volumes }))).toEqual(['100Mi', '356Mi', '356Mi']);
  });
});
