import { Duration, Size } from 'cdk8s';
import { Expose, FileSource, IngressController, Peer, Port, StatelessWebAppProps, Tls, Volume } from '../../lib';
import { aChart, aWebApp, objectsOf } from '../given';

type Props = Partial<StatelessWebAppProps>;

const rendered = (props: Props) => objectsOf(aWebApp(aChart(), props));

describe('independent errors in one group of props', () => {
  const scratch = Volume.scratch(Size.mebibytes(1));

  test.each<[string[], Props]>([
    [['resources.cpu', 'resources.memory'], { resources: { cpu: 'much', memory: Size.kibibytes(1) } }],
    [['security.user', 'security.group'], { security: { user: 0, group: -1 } }],
    [['scheduling.priorityClass', 'scheduling.zones'], { scheduling: { priorityClass: 'High', zones: [] } }],
    [['lifecycle.shutdownTimeout', 'lifecycle.postStart'], { lifecycle: { shutdownTimeout: Duration.millis(1), postStart: [] } }],
    [['dns.ndots', 'dns.searches[0]'], { dns: { ndots: 99, searches: ['A B'] } }],
    [['ports[0]', 'ports[1]'], { ports: [Port.tcp('a', 0), Port.tcp('b', 0)] }],
    [['\'cache\'', '\'spool\''], { volumes: { cache: scratch, spool: scratch } }],
    [['\'1A\'', '\'2B\'', '\'app.ini\''], { env: { '1A': '', '2B': '' }, files: { 'app.ini': FileSource.text('') } }],
    [['sidecars[0].name', 'sidecars[0].image', 'init[0].command'], { sidecars: [{ name: 'A', image: 'a' }], init: [{ name: 'b', command: [] }] }],
    [['service.port', 'service.sessionAffinityTimeout'], { service: { port: 0, sessionAffinityTimeout: Duration.days(2) } }],
    [['expose: host', 'expose: path'], { expose: Expose.ingress({ host: 'a', path: 'b', controller: IngressController.traefik(), tls: Tls.none() }) }],
    [['expose: gateway', 'expose: host'], { expose: Expose.gateway({ gateway: 'Main', host: 'a', peer: Peer.anywhere() }) }],
  ])('are reported at once: %j', (parts, props) => {
    parts.forEach((part) => expect(() => rendered(props)).toThrow(part));
  });
});
