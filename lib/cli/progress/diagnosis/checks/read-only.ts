import { posix } from 'path';
import type { Solution } from '../diagnosis';
import { anyOf } from '../logs/log-lines';
import type { ContainerContext } from '../pods/pod-state';
import { asBuilt, literal, setProp } from '../solutions';
import { isWithin, mountsIn } from './settings';

/** The usual folders from which servers serve the files of their image. */
const WEB_ROOT = /^\/(var|srv)\/www$|\/(html|htdocs|public|wwwroot|webapps)$/;
/** Folders whose content a volume must not hide. */
const OF_IMAGE = anyOf(
  /^\/$|^\/(etc|bin|sbin|lib|usr\/(local\/)?(bin|sbin|lib|etc))(\/|$)|^\/[^/]+\.\w+$/,
  /^\/(app|opt|srv|usr|var|var\/lib|home|usr\/src\/\w+|opt\/[^/]+)$/, WEB_ROOT,
  /\/(node_modules|(site|dist)-packages)(?!.*\/\.cache)(\/|$)/, /^\/var\/(lib|cache)\/(apt|dpkg|apk|rpm|dnf|yum)(\/|$)/,
);
/** A program that writes to one entry of such a folder usually writes to others. */
const OWN_FOLDER = /^\/var\/(cache|log|lib)\/[^/.]+(?=\/|$)|^\/(data|config)(?=\/)/;
const TEMPORARY = /cache|(\b|_)te?mp\b|\b(logs?|run|pids?|lock|npm)\b|^\/var\/lib\/nginx/i;
/** A hidden folder has data in a home. Elsewhere it is often the output of a build. */
const DATA = anyOf(
  /(data(base|dir)?|upload|storage|media|files|attachments|sqlite)s?(?![a-z])/, /^(\/var)?\/db\b/,
  /^\/var\/lib\/|^(\/root|\/home\/[^/]+)?\/\.\w|^\/config\b/,
);
const CREATES_FOLDER = /mkdir|creat\w+ (\w+ ){0,2}(dir|folder)|makedirs/i;
/** The folder of such a file is part of the app. */
const SOURCE_CODE = /\.(rb|py|php|[cm]?[jt]s|sql)$/;
/** Rails writes it after each migration, to the path in the variable SCHEMA. */
const RAILS_SCHEMA = /\bdb\/(\w*schema\.rb|\w*structure\.sql)$/;
/** An entry point that does this sets the whole image up, so one volume would only lead to the next error. */
const INSTALLS = /ch(own|mod|grp)|changing (owner|perm)|\b(cp|tar|rsync|sed|ln|mv|rm):/;

/** Returns the solutions for a write to the read-only root file system. */
export function writableFolder(context: ContainerContext, line: string, path: string | undefined): Solution[] {
  const wholeImage = asBuilt(context, `it writes to ${path ?? 'its own files'}`);
  const folder = path && folderOf(path, line);
  if (RAILS_SCHEMA.test(path ?? '')) {
    const advice = 'Rails writes its schema beside the migrations, which a volume would hide: give it another path';
    return [setProp(context, 'env', `{ SCHEMA: ${literal(`/tmp/${posix.basename(path!)}`)} }`, advice)];
  }
  if (!folder || hasFilesOfImage(folder, line) || (SOURCE_CODE.test(path) && !TEMPORARY.test(folder))
    || (INSTALLS.test(line) && (/own|chgrp/.test(line) || !DATA.test(folder)))) {
    return [wholeImage];
  }
  const volume = (code: string, advice: string): Solution =>
    setProp(context, 'volumes', `{ ${literal(folder)}: ${code} }`, `no volume covers ${folder}: ${advice}`);
  // s6-overlay requires the sticky bit of a tmpfs
  const empty = isWithin(folder, '/run') ? 'Volume.memory(Size.mebibytes(16))' : 'Volume.scratch(Size.mebibytes(256))';
  const scratch = volume(empty, 'mount an empty folder, whose files are deleted with the pod');
  if (TEMPORARY.test(folder)) {
    return [scratch, wholeImage];
  }
  const size = 'Size.gibibytes(10)';
  const other = mountsIn(context).find(({ kind, readOnly }) => kind === 'claim' && !readOnly);
  const keep = `keep the files in a claim${other ? `, such as the one that is now at ${other.path}` : ''}`;
  const claim = context.workload.kind === 'StatefulSet'
    ? volume(`Volume.perPod(${size})`, keep)
    : volume(`Volume.claim(new PersistentFolder(chart, '${context.container.name}-data', { size: ${size} }))`,
        context.workload.kind === 'Job' ? keep : `${keep}, with replicas: 1 and rollout: Rollout.recreate()`);
  // any other folder may have files of the image
  return DATA.test(folder) || CREATES_FOLDER.test(line) ? [claim, scratch] : [wholeImage];
}

/** The line itself may show that: `sed` edits a file that exists, and a shell names its script. */
function hasFilesOfImage(folder: string, line: string): boolean {
  const script = /^(\/\S+): (?:line )?\d+:/.exec(line)?.[1];
  return OF_IMAGE.test(folder) || /\bsed:/.test(line) || (script !== undefined && isWithin(script, folder));
}

function folderOf(path: string, line: string): string {
  const [parent, name] = [posix.dirname(path), posix.basename(path)];
  const isNamedLikeFolder = /^(cache|te?mp|logs|data|uploads?|storage|media|files)$/i.test(name);
  if (/^(\/var)?\/run\/s6/.test(path)) {
    return '/run';
  }
  // a copy creates many entries, and the log ends with any of them
  const isEntry = INSTALLS.test(line) && DATA.test(parent);
  const isFolder = (CREATES_FOLDER.test(line) && !isEntry) || isNamedLikeFolder || parent === '/';
  const own = OWN_FOLDER.exec(path)?.[0];
  // the image has the parent, and a program that relies on it fails in a volume that hides it
  if (own !== undefined && TEMPORARY.test(own) && isWithin(parent, own)) {
    return parent;
  }
  return own ?? (isFolder ? path : parent);
}
