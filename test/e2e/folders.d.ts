export const SMOKE: string[];
export const OWN_APPS: string[];
export function sortKey(path: string): string;
