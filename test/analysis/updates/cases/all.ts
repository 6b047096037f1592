import { CLIENTS } from './clients';
import { DATA } from './data';
import { PUBLIC_CHARTS } from './public-charts';
import { WORKLOADS } from './workloads';

export const UPDATES = [...WORKLOADS, ...DATA, ...CLIENTS, ...PUBLIC_CHARTS];
