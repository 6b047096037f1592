import { createNamespaces } from '../helpers/cluster';

/** Creates only the namespaces: these scenarios need no app and no client pod. */
export default createNamespaces;
