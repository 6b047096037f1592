import { MERMAID_ARROWS, diagramOf, toMermaid, toSvg } from '../../../analysis/diagram';
import { formatOption, markdownBlock } from '../../terminal';
import { topologyCommand } from '../../topology';

/** Mermaid's default of `maxTextSize`, which a diagram can't raise. */
const MERMAID_CHARACTERS = 50_000;

/** `cdk8s-patterns picture` */
export const command = topologyCommand({
  format: formatOption(['mermaid', 'svg', 'markdown', 'json']),
  only: { value: 'NAME', multiple: true, description: 'Shows only this namespace or workload, and its neighbours' },
  all: { description: 'Also shows controllers and Jobs of databases, DNS, the API server and monitoring' },
}, (topology, { options: { format, only, all }, warn }) => {
  topology.warnings.forEach((warning) => warn(`warning: ${warning}`));
  const diagram = diagramOf(topology, { only, all });
  if (format === 'svg' || format === 'json') {
    return format === 'svg' ? toSvg(diagram) : JSON.stringify(diagram, undefined, 2);
  }
  const mermaid = toMermaid(diagram);
  if (mermaid.length > MERMAID_CHARACTERS || diagram.arrows.length > MERMAID_ARROWS) {
    warn('warning: the picture exceeds the default limits of Mermaid: use --format svg, or select less with --only');
  }
  return format === 'markdown' ? markdownBlock(mermaid.split('\n'), 'mermaid').join('\n') : mermaid;
});
