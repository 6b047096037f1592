// What the constructs and the command agree on about the library's own containers.

/** The init container that waits for the restore of volumes. */
export const AWAIT_FILES = 'await-files';
/** The init container that provides restic to the library's programs. */
export const INSTALL_RESTIC = 'install-restic';
/** The official Python image, which runs the library's programs beside volumes, and in Jobs. */
export const PYTHON_IMAGE = 'docker.io/library/python:3.15.3-alpine3.25';
/** @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted */
export const RESTRICTED = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  privileged: false,
  readOnlyRootFilesystem: true,
  runAsNonRoot: true,
  seccompProfile: { type: 'RuntimeDefault' },
};
/** What root needs to read and write the files of all owners. The baseline Pod Security Standard allows it. */
export const FOR_ALL_FILES = {
  ...RESTRICTED,
  capabilities: { drop: ['ALL'], add: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID'] },
  runAsNonRoot: false,
  runAsUser: 0,
};
