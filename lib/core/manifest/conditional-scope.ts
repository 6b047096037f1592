import { Construct, Node } from 'constructs';
import type { IConstruct } from 'constructs';

/**
 * A scope whose children are part of the app only while a condition holds. Released programs can remove any user of a
 * shared object with `tryRemoveChild`, for which constructs has no hook: so this has its own subclass of the public `Node`.
 */
export class ConditionalScope extends Construct {
  public override readonly node: Node;

  public constructor(scope: Construct, id: string, condition: () => boolean) {
    // without a scope, like an App: the node below adds the construct to the tree
    super(undefined as never, '');
    this.node = new ConditionalNode(this, scope, id, condition);
  }
}

class ConditionalNode extends Node {
  public constructor(host: Construct, scope: Construct, id: string, private readonly condition: () => boolean) {
    super(host, scope, id);
  }

  public override get children(): IConstruct[] {
    return this.condition() ? super.children : [];
  }
}
