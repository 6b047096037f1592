import { brokenReferences } from '../../lib/replicated/references';
import { objectsOf, aLenientChart } from '../given';
import { rejected, unsettled } from '../identities';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';
import { sampleOf } from '../sweep';
import { findings } from './findings';
import { MATRIX, Sample } from './matrix';

const SAMPLES = sampleOf(MATRIX, 5);

const objectsOfOne = ({ make }: Sample): any[] => {
  const chart = aLenientChart();
  make(chart);
  return objectsOf(chart);
};

describe('pairwise combinations of props', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(() => jest.restoreAllMocks());

  test('have at least 60 different samples', () => {
    expect(MATRIX.length).toBeGreaterThanOrEqual(60);
    expect(new Set(MATRIX.map(({ what }) => what)).size).toBe(MATRIX.length);
  });

  test.each(SAMPLES)('pass all checks: $what', (sample) => {
    const objects = objectsOfOne(sample);
    expect(findings(objects)).toEqual([]);
    expect(brokenReferences(objects, { secrets: ['api-secrets', 's3-keys', 'encryption'], ports: [443, 5432], hosts: ['db.example.com'] })).toEqual([]);
    const minors = [KUBERNETES_MINORS[0], KUBERNETES_MINORS.at(-1)!];
    expect(minors.flatMap((minor) => objects.flatMap((object) => schemaErrors(object, minor)))).toEqual([]);
  });

  test('can be updated to each other without changes of immutable fields', () => {
    const all = SAMPLES.map((sample) => ({ what: sample.what, kind: sample.what.split(' ')[0], objects: objectsOfOne(sample) }));
    const updates = all.flatMap((before) => all.filter(({ kind }) => kind === before.kind).map((after) => ({ before, after })));
    expect(updates.flatMap(({ before, after }) => rejected(before.objects, after.objects).map((field) => `${field}, from ${before.what} to ${after.what}`))).toEqual([]);
  });

  test('set all fields whose defaults an apply wouldn\'t update, except for replicas that others set', () => {
    expect(SAMPLES.flatMap((sample) => unsettled(objectsOfOne(sample)).map((field) => `${field}, in ${sample.what}`))).toEqual(
      SAMPLES.filter(({ what }) => what.includes('scale external')).map(({ what }) => `Deployment api: spec.replicas, in ${what}`));
  });

  test('fail the checks when resources and probes are removed', () => {
    const broken = objectsOfOne(MATRIX[0]).map((object) => {
      const pod = object.spec?.template?.spec;
      pod?.containers.forEach((container: any) => {
        delete container.resources;
        delete container.readinessProbe;
        container.securityContext.readOnlyRootFilesystem = false;
      });
      return object;
    });
    expect(findings(broken)).toEqual(expect.arrayContaining([
      'Deployment api: api: no resource requests or limits', 'Deployment api: no readiness probe',
    ]));
  });
});
