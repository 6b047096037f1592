#!/usr/bin/env node
import { isatty } from 'tty';
import { run } from './run';
import { ask, confirm, forTerminal, redrawOn } from './terminal';

// a reader such as `head` may close the pipe before the end
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') {
    throw error;
  }
});

void run(process.argv.slice(2), {
  print: (text) => process.stdout.write(`${text}\n`),
  warn: (line) => process.stderr.write(`${forTerminal(line)}\n`),
  redraw: process.stderr.isTTY && process.env.TERM !== 'dumb' ? redrawOn(process.stderr) : undefined,
  confirm: isatty(0) && isatty(2) ? confirm : undefined,
  ask: isatty(0) && isatty(2) ? ask : undefined,
}).then((code) => {
  process.exitCode = code;
});
