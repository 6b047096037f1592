import { KubeObject, isOfMembers, typeOf } from '../objects';
import { Product } from '../updates';
import { CNPG_CLUSTER } from './cloudnative-pg';

/** How the members of a data store depend on each other. */
export interface Replication {
  readonly description: string;
  /** The members that it needs to accept writes. Undefined if the manifests don't show that. */
  readonly needed?: number;
}

const ASYNCHRONOUS: Replication = { description: 'asynchronous replication: a failover may lose writes', needed: 1 };

/** `settings`: the content of the workload's configuration. */
export function replicationOf(object: KubeObject, members: number, product: Product | undefined, settings: string[]): Replication {
  const majority = Math.floor(members / 2) + 1;
  const isOfLibrary = isOfMembers(object);
  const has = (setting: RegExp) => settings.some((text) => setting.test(text));
  if (members <= 1) {
    return { description: 'one copy of the data', needed: 1 };
  }
  if (object.declaredBy && typeOf(object.declaredBy) === CNPG_CLUSTER) {
    return ofOperator(object.declaredBy.spec, members);
  }
  if (isOfLibrary && has(/^ *synchronous_mode: /m)) {
    return has(/^ *synchronous_mode: quorum$/m) ? synchronous(members, majority, has(/^ *synchronous_mode_strict: true$/m), true) : ASYNCHRONOUS;
  }
  if (isOfLibrary && product?.name === 'Valkey') {
    return { description: `asynchronous, quorum: ${majority} of ${members}`, needed: majority };
  }
  if (object.kind === 'StatefulSet' && (product?.hasQuorum || (isOfLibrary && product?.name === 'MySQL'))) {
    return { description: `quorum: ${majority} of ${members}${isOfLibrary ? '' : ' (assumed)'}`, needed: majority };
  }
  return { description: 'replication unknown' };
}

function ofOperator({ postgresql, minSyncReplicas, maxSyncReplicas }: any, members: number): Replication {
  const { number = minSyncReplicas || maxSyncReplicas, dataDurability = 'required', failoverQuorum } = postgresql?.synchronous ?? {};
  const isStrict = Boolean(postgresql?.synchronous) && dataDurability === 'required';
  return number > 0 ? synchronous(members, Number(number) + 1, isStrict, failoverQuorum === true) : ASYNCHRONOUS;
}

/** A failover by quorum needs so many members that one of them is certain to have each write. */
function synchronous(members: number, copies: number, isStrict: boolean, failsOverByQuorum: boolean): Replication {
  return {
    description: `synchronous: ${copies} of ${members} copies${isStrict ? '' : ', while available'}`,
    needed: Math.max(isStrict ? copies : 1, failsOverByQuorum ? members - copies + 1 : 1),
  };
}
