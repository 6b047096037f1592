import { readFileSync } from 'node:fs';
import { checkHistory, summary, violationOf } from '../../../lib/cli/commands/prove/ledger/check-history';

// `node -r ts-node/register test/e2e/helpers/check-history.ts FILE …`: exit 1 for lost, unexpected or reordered rows, 2 for an inconclusive history
if (require.main === module) {
  for (const file of process.argv.slice(2)) {
    const report = checkHistory(readFileSync(file, 'utf8'));
    const longest = [...report.gaps].sort((a, b) => b.seconds - a.seconds)[0];
    process.stdout.write(`${file}: ${report.load}: ${summary(report)}`
      + `${longest ? `; longest gap ${longest.seconds.toFixed(1)} s (${longest.label})` : ''}${report.inconclusive ? `; INCONCLUSIVE: ${report.inconclusive}` : ''}\n`);
    for (const id of report.examples) process.stdout.write(`  ${id}\n`);
    if (violationOf(report)) process.exitCode = 1;
    else if (report.inconclusive) process.exitCode ??= 2;
  }
}
