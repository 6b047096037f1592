import { readFileSync, statSync } from 'fs';
import { Prices, capacityOf, pricesFrom } from '../../../analysis/capacity';
import { DocumentParser, checkSize } from '../../manifests';
import { InputError, formatOption, markdownTable, textTable } from '../../terminal';
import { topologyCommand } from '../../topology';
import { capacityTables } from './tables';

/** `cdk8s-patterns capacity` */
export const command = topologyCommand({
  'format': formatOption(['text', 'markdown', 'json']),
  'prices': { value: 'FILE', description: 'A price table in YAML or JSON, with unit, cpu, memory, storage, storageClasses and loadBalancer' },
  'node-cpu': { value: 'QUANTITY', description: 'The allocatable CPU of a node, such as 3900m' },
  'node-memory': { value: 'QUANTITY', description: 'The allocatable memory of a node, such as 14Gi' },
}, (topology, { options }) => {
  const prices = options.prices === undefined ? undefined : readPrices(options.prices);
  const capacity = capacityOf(topology, prices);
  if (options.format === 'json') {
    return JSON.stringify({ unit: prices?.unit, ...capacity }, (key, value) => key === 'cost' ? prices && Number(value.toFixed(6)) : value, 2);
  }
  return capacityTables(capacity, topology.cluster, prices?.unit).map(options.format === 'markdown' ? markdownTable : textTable).join('\n\n');
});

function readPrices(file: string): Prices {
  let content: Buffer;
  try {
    checkSize(file, statSync(file).size);
    content = readFileSync(file);
  } catch (error: any) {
    throw error instanceof InputError ? error : new InputError(`can't read the price table ${file} (${error.code}): check --prices`);
  }
  const documents = new DocumentParser().parse(content, file);
  return pricesFrom(documents.length === 1 ? documents[0].value : undefined, file);
}
