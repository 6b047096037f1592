import { ApiObject, Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { atSynthesis, rejectNow } from '../../../core';
import { pluginOf } from '../network-plugin';
import type { Peer } from '../peer';

/** Warns if the network plugin would keep the Service of a host closed. Only Services of the same app are known. */
export function checkServiceSelector(client: Construct, what: string, host: string, pods: Peer): void {
  if (!pluginOf(client).filtersBeforeServices) {
    return;
  }
  const [name, namespace = Chart.of(client).namespace] = host.split('.');
  const labels = Object.entries(pods._render()![0].podSelector?.matchLabels ?? {});
  atSynthesis(client, () => {
    const service = client.node.root.node.findAll().filter(ApiObject.isApiObject)
      .find((object) => object.kind === 'Service' && object.name === name && namespaceOf(object) === namespace);
    const { selector, clusterIP } = service?.toJson().spec ?? {};
    const missing = labels.filter(([key, value]) => selector?.[key] !== value).map(([key]) => key);
    if (service !== undefined && clusterIP !== 'None' && missing.length > 0) {
      rejectNow(client,
        `${what}: the networkPlugin opens the Service '${name}' only if its selector has all labels of pods, and it `
        + `lacks ${missing.join(', ')}: select the pods by the labels of the Service, for a ForeignWorkload in podLabels`);
    }
  });
}

function namespaceOf(object: ApiObject): string | undefined {
  return object.toJson().metadata.namespace;
}
