import { Chart, Size } from 'cdk8s';
import { Expose, IngressController, IngressExposure, ReplicatedDatabaseProps, StatelessWebAppProps, StorageClass, Tls } from '../../lib';
import { aChart, aDatabase, aLenientChart, aWebApp, objectsOf, printed, warningsOf } from '../given';

/** An invalid input with its complete error message. */
export type Row = [what: string, build: (chart: Chart) => unknown, error: string];

/** Defines one test for each row. */
export function testRejected(subject: string, rows: Row[]): void {
  describe(subject, () => {
    test.each(rows)('%s is rejected', (_, build, error) => {
      expect(() => build(aChart())).toThrow(new Error(error));
    });
  });
}

/** Defines one test for each row whose message is a warning, with the id `id`. */
export function testWarned(subject: string, id: string, rows: Row[]): void {
  describe(subject, () => {
    test.each(rows)('%s is rendered with a warning', (_, build, message) => {
      const chart = aLenientChart();
      build(chart);

      expect(warningsOf(() => objectsOf(chart))).toContainEqual(printed(message, id));
    });
  });
}

/** Removes the type, for values that the compiler would reject. */
export const untyped = (value: unknown): any => value;
export const app = (props: Partial<StatelessWebAppProps>) => (chart: Chart) => aWebApp(chart, props);
export const database = (props: Partial<ReplicatedDatabaseProps>) => (chart: Chart) => aDatabase(chart, props);
export const expose = (given: Partial<IngressExposure>) => app({
  expose: Expose.ingress({ host: 'shop.example.com', controller: IngressController.traefik(), tls: Tls.none(), ...given }),
});
export const attributes = (volumeAttributes: any, storageClass?: StorageClass) =>
  database({ storage: { size: Size.gibibytes(1), storageClass, volumeAttributes } });
