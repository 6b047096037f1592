import { KubeObject, isMap, podTemplateOf, typeOf } from '../../objects';
import { DEPLOYMENT_TOOL, LAST_APPLIED, lastApplied, writtenBy } from './last-applied';
import { stored } from './stored';

/** The field managers of other deployment tools and of manual changes. An apply removes none of their fields. */
const OTHER_WRITER = /^(helm|kustomize|argocd|kapp|pulumi|terraform|kubectl-(create|edit|patch|replace|set))/i;
const GITOPS_TOOL = /^(kustomize|argocd)-controller$/;
const MANIFEST_WRITER = new RegExp(`${DEPLOYMENT_TOOL.source}|^kubectl-(client-side-apply|create|replace)$`, 'i');

/** Returns the settings of earlier manifests that have survived a handover from or to Argo CD or Flux. */
export function remnantsOfHandover(manifest: KubeObject, live: KubeObject): string[] {
  // a tool has one entry for its client-side applies, and one for its server-side applies
  const tools: string[] = (live.metadata.managedFields ?? []).map(({ manager }: any) => manager)
    .filter((manager: string) => MANIFEST_WRITER.test(manager));
  const wasHandedOver = tools.length > 1 && tools.some((tool) => GITOPS_TOOL.test(tool));
  return wasHandedOver ? remnantsOf(manifest, live, MANIFEST_WRITER) : [];
}

/** Returns the settings of a live object that its manifest lacks, and that the apply leaves in place. */
export function remnantsOf(manifest: KubeObject, live: KubeObject, writers: RegExp = OTHER_WRITER): string[] {
  const foreign = writtenBy(live, writers);
  if (foreign === undefined) {
    return [];
  }
  const [actual, wanted, written] = [stored(live), stored(manifest), foreign].map(settingsOf);
  const removable = live.metadata.annotations?.[LAST_APPLIED] && settingsOf(lastApplied(live));
  const staysSuspended = foreign.spec?.suspend === true
    && [manifest, lastApplied(live)].every(({ spec }) => spec?.suspend === undefined);
  return [...surplus(actual, written, [wanted, removable], ''), ...staysSuspended ? ['suspend'] : []];
}

/** Returns the parts of an object whose defaults are known. */
function settingsOf(object: KubeObject): object {
  const { selector, ports } = typeOf(object) === 'Service' ? object.spec ?? {} : {} as any;
  const routes = ports?.map((port: object) => ({ ...port, nodePort: undefined }));
  return { ...podTemplateOf(object)?.spec, data: object.data, selector, ports: routes };
}

function surplus(actual: any, written: any, known: any[], path: string): string[] {
  if (actual === undefined || written === undefined) {
    return [];
  }
  if (known.every((value) => value === undefined)) {
    // the names tell more than that of their list
    return Array.isArray(actual) && actual.every(keyOf) ? surplus(actual, written, [[]], path) : [path];
  }
  if (Array.isArray(actual)) {
    return actual.filter(keyOf).flatMap((item) => {
      const same = (list: any): any => [list].flat().find((other) => keyOf(other) === keyOf(item));
      return surplus(item, same(written), known.map(same), `${path}[${keyOf(item)}]`);
    });
  }
  return Object.keys(isMap(actual) ? actual : {}).flatMap((key) =>
    surplus(actual[key], written[key], known.map((value) => value?.[key]), path ? `${path}.${key}` : key));
}

const keyOf = (item: any): unknown => item?.mountPath ?? item?.containerPort ?? item?.port ?? item?.name;
