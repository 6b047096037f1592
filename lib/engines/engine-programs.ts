import type { Construct } from 'constructs';
import { checkScope } from '../core';
import { Files, entryPoints, withImports } from '../pod/config';
import { PYTHON, ToolsImage, pythonOf } from '../workload';

/** The modules that custom engines import by their plain names. */
const COMMON = ['http_client', 'kube_api', 'log_once', 'retries'];
const SHARED = ['hooks', 'image_check', 'objects', 'observation', 'password_rules', 'scale_down'];
const STORE = ['backup_listing', 'byte_streams', 'encryption', 'object_store', 'path_key', 's3_client'];

/** The library's Python programs that work with any engine. */
export class EnginePrograms {
  /**
   * Returns the programs for `MemberFolder.files`, by file name: the preStop hook, the updater of the role label, and a client of the API server. The
   * page "Engine programs" of the docs describes the hooks that they call.
   */
  public static ofMembers(): { [file: string]: string } {
    return withImports({
      ...entryPoints('common', ...COMMON),
      ...entryPoints('engine', ...SHARED),
      ...entryPoints('engine/member'),
    });
  }

  /** Returns the modules for members or controllers that use a backup store, by file name: an S3 client with encryption, and the status report. */
  public static ofBackups(): { [file: string]: string } {
    return withImports({ ...entryPoints('backup', 'backup_status', 'path_history'), ...entryPoints('backup/store', ...STORE) });
  }

  /**
   * Returns the Python image that is the default of `EngineSpec.tools`, for sidecars that run these programs.
   *
   * @param scope the scope of `bind()`, so that `toolsImage` of `PatternDefaults` applies
   */
  public static python(scope?: Construct): ToolsImage {
    return { ...scope === undefined ? PYTHON : pythonOf(checkScope(scope, 'EnginePrograms.python')), interpreter: [...PYTHON.interpreter] };
  }

  private constructor() {}
}

/** Returns the modules that the controller of a custom engine can import. */
export function controllerAliases(): Files {
  return {
    ...entryPoints('common', ...COMMON, 'quantities'),
    ...entryPoints('credentials', 'derived_keys', 'generated_secrets'),
    ...entryPoints('daemon', 'apply_status', 'status_report'),
    ...entryPoints('engine'),
    ...entryPoints('engine/controller'),
  };
}

/** Returns the modules that the backup Jobs of a custom engine can import. */
export function backupJobAliases(): Files {
  return { ...entryPoints('common', ...COMMON), ...EnginePrograms.ofBackups(), ...entryPoints('backup/job') };
}
