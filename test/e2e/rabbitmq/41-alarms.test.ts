// @engines rabbitmq-4.3
import { restore } from '../helpers/engine';
import { scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { alarmed } from './alarm';

describe('resource alarms of one member', () => {
  const ledger = underLoad({ after: restore });

  scenario('block publishers while the memory is above the watermark, without losing a message', () => alarmed(ledger(), {
    name: 'memory alarm', on: (node) => node.mem_alarm,
    raise: ['set_vm_memory_high_watermark', 'absolute', '16MiB'],
    clear: ({ memory }) => ['set_vm_memory_high_watermark', 'absolute', String(memory)],
  }));

  scenario('block publishers while the free disk space is below the limit, without losing a message', () => alarmed(ledger(), {
    name: 'disk alarm', on: (node) => node.disk_free_alarm,
    // in bytes, because there is no unit above TiB
    raise: ['set_disk_free_limit', String(1e15)],
    clear: ({ disk }) => ['set_disk_free_limit', String(disk)],
  }));
});
