/**
 * Returns a line of a shell script that ends the container if the command `test` fails, with the sentence of image_check.py as its termination
 * message. It checks the interpreter, which has to exist before a program can check the rest of the image.
 */
export function requireInImage(name: string, test: string): string {
  const message = `the image lacks ${name}: use the default image, or add this to yours`;
  return `${test} > /dev/null 2>&1 || { echo "${message}" | tee /dev/termination-log; exit 1; }`;
}

/** Returns the command that runs an interpreter if the image has it. The program and its arguments are appended. */
export function checkedInterpreter(program: string, name = program, test = `command -v ${program}`): string[] {
  return ['sh', '-c', `${requireInImage(name, test)}\nexec ${program} "$@"`, program];
}
