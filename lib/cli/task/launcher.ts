import type { Process } from './pod';

const SHELL = '/bin/sh';
/** kubectl sets the size of the terminal when it has attached. Enter also ends the wait. */
const AWAIT_TERMINAL = 'trap : WINCH; read -r _; trap - WINCH';
/** The command sends an empty line first. */
const AWAIT_PIPE = 'read -r _ || exit';
/** dash passes on no variable with a name such as `spring.profile`. Its images have GNU sed, which quotes them. */
const RESTORE_VARIABLES = [
  String.raw`cdk8s_run=$({ LC_ALL=C sed -zn "/^[A-Za-z_][A-Za-z0-9_]*=/!{s/'/'\\\\''/g;s/.*/'&' /p}" /proc/$$/environ`
    + String.raw` | tr -d '\0'; } 2>/dev/null)`,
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
