import { INSTALL_RESTIC, KubeObject, ObjectSet, componentOf, containersOf, namespaceOf, podSpecOf } from '../../objects';
import { servicesIn } from './services';
import { settingsOf } from './settings';

/** Returns the Services that the settings of a workload name, which are looked up in `services`. */
export function servicesNamedBy(workload: KubeObject, objects: ObjectSet, services = objects): { service: KubeObject; port?: number }[] {
  const usesRestic = containersOf(podSpecOf(workload)).some(({ name }) => name === INSTALL_RESTIC);
  // these have the addresses that they write into Secrets or into a lease, or the domain of the members
  return usesRestic || ['controller', 'credentials', 'drill', 'expansion'].includes(componentOf(workload)!) ? []
    : settingsOf(workload, objects).flatMap((text) => servicesIn(text, namespaceOf(workload), services));
}
