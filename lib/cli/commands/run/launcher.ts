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

/** Returns a process that starts only when a client has attached, because a client gets no earlier output. */
export function afterAttach(process: Process): Process {
  const script = [process.input === 'terminal' ? AWAIT_TERMINAL : AWAIT_PIPE, ...RESTORE_VARIABLES, 'exec "$@"'];
  return { ...process, command: [SHELL, '-c', script.join('\n'), 'run', ...process.command] };
}

/** Whether the container runtime's error is that the image has no shell. */
export function lacksShell(message: string): boolean {
  return message.includes(SHELL) && /not found|no such file/i.test(message);
}
