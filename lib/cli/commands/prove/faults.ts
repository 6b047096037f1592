import type { KubectlCall } from '../../system';

/** Sends the signal `$0` to the processes with the given names, and fails if there is none. Needs no tool besides the shell. */
const SIGNAL = `for p in /proc/[0-9]*; do
  read -r name < $p/comm && [ $p != /proc/1 ] && case " $* " in *" $name "*) found="$found \${p#/proc/}" ;; esac
done 2>/dev/null
[ -n "$found" ] || { echo "no process is called $*" >&2; exit 1; }
kill -s "$0" $found 2>/dev/null || true`;

/** Faults that need no privileged pod, and affect only one namespace. */
export class Faults {
  public constructor(private readonly kubectl: KubectlCall) {}

  /** Force-deletes pods, without waiting for their processes to stop. */
  public deleteByForce(...pods: string[]): Promise<string> {
    return this.kubectl(['delete', 'pod', ...pods, '--grace-period=0', '--force', '--wait=false']);
  }

  /** Deletes a pod with its grace period. */
  public deleteGracefully(pod: string): Promise<string> {
    return this.kubectl(['delete', 'pod', pod, '--wait=false']);
  }

  /** Deletes a member's claim with its data, which takes effect when its pod is gone. */
  public deleteClaim(pod: string): Promise<string> {
    return this.kubectl(['delete', `persistentvolumeclaim/data-${pod}`, '--wait=false']);
  }

  /** Sends a signal to processes of a container, by their names. */
  public async signal(pod: string, container: string, signal: 'KILL' | 'STOP' | 'CONT', names: string[]): Promise<void> {
    try {
      await this.kubectl(['exec', pod, '-c', container, '--', 'sh', '-c', SIGNAL, signal, ...names]);
    } catch (error) {
      // a container that ends with its server kills the shell too
      if (signal !== 'KILL' || !(error as Error).message.includes('exit code 137')) {
        throw error;
      }
    }
  }
}
