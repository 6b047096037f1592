import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import type { Labels } from '../core';
import type { PodTemplate } from '../pod';
import { Files, emitVersionedFiles, programSources, referenceTo, splitPrograms, withImports } from '../pod/config';
import { ToolsImage, pythonOf } from './tools-image';

export interface ToolPodProps {
  /** The name of its objects. */
  readonly name: string;
  readonly labels: Labels;
  /** With `process`, it names the ConfigMap of the entry points. */
  readonly product: string;
  /** The name of the container, and the default of `volume`. */
  readonly process: string;
  /** Entry points, settings, and the programs of a custom engine. */
  readonly files: Files;
  readonly volume?: string;
  /** Defaults to `/etc/<process>`. */
  readonly path?: string;
  /** Defaults to the Python image. */
  readonly tools?: Required<ToolsImage>;
}

/** The image, the commands and the files of a pod that runs the library's programs. */
export class ToolPod {
  public readonly tools: Required<ToolsImage>;
  public readonly path: string;
  /** Its own ConfigMap, if it has one, and those of the programs. */
  public readonly sources: k8s.VolumeProjection[];

  public constructor(scope: Construct, public readonly props: ToolPodProps) {
    const { name, labels, product, process } = props;
    this.tools = props.tools ?? pythonOf(scope);
    this.path = props.path ?? `/etc/${process}`;
    const { programs, others: data } = splitPrograms(withImports(props.files));
    this.sources = programSources(scope, product, process, programs);
    if (Object.keys(data).length > 0) {
      this.sources.unshift({ configMap: referenceTo(emitVersionedFiles(scope, 'ConfigMap', { name, labels: labels.all }, { data })) });
    }
  }

  /** Returns the container that runs an entry point. */
  public container(file: string, ...args: string[]): { name: string; image: string; command: string[] } {
    const { image, interpreter } = this.tools;
    return { name: this.props.process, image, command: [...interpreter, `${this.path}/${file}`, ...args] };
  }

  public mountIn(pod: PodTemplate): void {
    const { sources, path, props: { process, volume = process } } = this;
    pod.addVolume({ name: volume, projected: { sources } }, { volume, path, readOnly: true });
  }
}
