import { Construct, Node } from 'constructs';
import type { IConstruct } from 'constructs';

/**
 * A scope whose children are part of the app only while a condition holds. It has its own subclass of `Node`, and uses
 * only public members of constructs.
 *
 * Released programs can remove any user of a shared object with `tryRemoveChild`, for which there is no hook. The
 * object has to remain for the other users, and to go with the last. cdk8s writes a document for each `ApiObject` that
 * it finds, an empty one if `toJson` returns nothing, so the only other way is to edit the tree during the synthesis.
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

  public override tryFindChild(id: string): IConstruct | undefined {
    return this.condition() ? super.tryFindChild(id) : undefined;
  }
}
