import type { Process } from '../../cluster';

const SHELL = '/bin/sh';
/** kubectl sets the size of the terminal when it has attached. Enter also ends the wait. */
const AWAIT_TERMINAL = 'trap : WINCH; read -r _; trap - WINCH';
/** The command sends an empty line first. */
const AWAIT_PIPE = 'read -r _ || exit';
/** dash and BusyBox drop a variable with a name such as `spring.profile`, so sed quotes these, each on one line. */
const RESTORE_VARIABLES = [
  String.raw`cdk8s_run=$({ export LC_ALL=C; tr '\000\n' '\n\001' < /proc/$$/environ |`,
  String.raw`sed -e '/^[A-Za-z_][A-Za-z0-9_]*=/d' -e "s/'/'\\\\''/g" -e "s/.*/'&'/" |`,
  String.raw`tr '\n\001' ' \n'; } 2>/dev/null)`,
  String.raw`[ -z "$cdk8s_run" ] || eval "set -- env -- $cdk8s_run \"\$@\""`,
];
/** The line on standard error after which the client sends no more input. */
export const END_LINE = 'cdk8s-patterns: the command has ended\n';
/** The client closes its input within this time. */
const DRAIN_SECONDS = 10;
/**
 * A pod that ends with unread input resets its connection, which looks like a lost one. So the shell outlives the
 * command, passes the stop signal on, and reads the rest. Meanwhile it keeps both outputs open, whose end would end
 * the connection too.
 */
const SUPERVISE = [
  'exec 3<&0; exec "$@" <&3 3<&- & cdk8s_run=$!',
  'trap \'kill $cdk8s_run; wait $cdk8s_run; exit $?\' TERM INT QUIT',
  'wait $cdk8s_run; set -- $?',
  `echo '${END_LINE.trim()}' >&2; exec 4>&1 5>&2 > /dev/null 2>&1`,
  `cat <&3 & cdk8s_run=$!; { sleep ${DRAIN_SECONDS}; kill $cdk8s_run; } 4>&- 5>&- & wait $cdk8s_run; exit $1`,
];

/** Returns a process that starts only when a client has attached, because a client gets no earlier output. */
export function afterAttach(process: Process): Process {
  const script = process.input === 'terminal'
    ? [AWAIT_TERMINAL, ...RESTORE_VARIABLES, 'exec "$@"'] : [AWAIT_PIPE, ...RESTORE_VARIABLES, ...SUPERVISE];
  return { ...process, launcher: [SHELL, '-c', script.join('\n'), 'run'] };
}

/** Whether the container runtime's error is that the image has no shell. */
export function lacksShell(message: string): boolean {
  return message.includes(SHELL) && /not found|no such file/i.test(message);
}
