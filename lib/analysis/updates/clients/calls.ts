import { KubeObject, ObjectSet, componentOf, namespaceOf } from '../../objects';
import { servicesIn } from './services';
import { settingsOf } from './settings';

/** Returns the Services that the settings of a workload name, which are looked up in `services`. */
export function servicesNamedBy(workload: KubeObject, objects: ObjectSet, services = objects): { service: KubeObject; port?: number }[] {
  // these have the addresses that they write into the Secrets of clients, or the domain of the members
  return ['controller', 'credentials', 'drill', 'expansion'].includes(componentOf(workload)!) ? []
    : settingsOf(workload, objects).flatMap((text) => servicesIn(text, namespaceOf(workload), services));
}
