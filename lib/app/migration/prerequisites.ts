import { ApiObject, Chart } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { RandomSecret } from '../../workload';

/** A ConfigMap, Secret or claim of the app without which the pod of a Job doesn't start. */
interface Prerequisite {
  readonly kind: string;
  readonly name: string;
  /** The construct that creates it. */
  readonly source: IConstruct;
}

/** The kinds that result in a Secret of the same name. */
const SECRET_SOURCES = ['ExternalSecret', 'SealedSecret', 'Certificate'];

/** Calls `visit` at synthesis, for each prerequisite of a Job. */
export function forEachPrerequisite(job: ApiObject, visit: (prerequisite: Prerequisite) => void): void {
  job.node.addValidation({
    validate: () => {
      const used = referencesOf(job.toJson().spec.template.spec);
      job.node.root.node.findAll().flatMap(createdBy)
        .filter(({ kind, name, source }) => used[kind]?.includes(name) && Chart.of(source).namespace === job.chart.namespace).forEach(visit);
      return [];
    },
  });
}

function createdBy(source: IConstruct): Prerequisite[] {
  if (source instanceof RandomSecret) {
    return [{ kind: 'Secret', name: source.secret.name, source }];
  }
  return ApiObject.isApiObject(source) ? [{ kind: SECRET_SOURCES.includes(source.kind) ? 'Secret' : source.kind, name: source.name, source }] : [];
}

function referencesOf({ volumes = [], initContainers = [], containers }: any): { [kind: string]: string[] | undefined } {
  const sources = [
    ...volumes.flatMap((volume: any) => volume.projected?.sources ?? volume),
    ...[...initContainers, ...containers].flatMap(({ env = [], envFrom = [] }) => [...envFrom, ...env.flatMap(({ valueFrom = [] }) => valueFrom)]),
  ];
  const names = (...fields: string[]) => sources.flatMap((source) => fields.flatMap((field) => source[field] ?? []))
    .filter(({ optional }) => !optional).map(({ name, secretName, claimName }) => name ?? secretName ?? claimName);
  return {
    ConfigMap: names('configMap', 'configMapRef', 'configMapKeyRef'),
    Secret: names('secret', 'secretRef', 'secretKeyRef'),
    PersistentVolumeClaim: names('persistentVolumeClaim'),
  };
}
