import type { Chart } from 'cdk8s';
import type { IConstruct } from 'constructs';
import {
  ClusterProfile, Expose, GatewayController, GatewayExposure, IngressController, IngressExposure, PatternDefaults, StatelessWebAppProps, Tls,
} from '../../../lib';
import { WARNING } from '../../../lib/core';
import { aLenientChart, aWebApp, objectOf, objectsOf } from '../../given';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';

export const HOST = 'shop.example.com';
export type AppProps = Partial<StatelessWebAppProps>;

export function anIngress(controller: IngressController | undefined, more: Partial<IngressExposure> = {}): Expose {
  return Expose.ingress({ host: HOST, controller, tls: Tls.fromController(), ...more });
}

export function aRoute(controller: GatewayController | undefined, more: Partial<GatewayExposure> = {}): Expose {
  return Expose.gateway({ gateway: 'main', listener: more.listenerTls ? undefined : 'https', host: HOST, controller, ...more });
}

export function aChartOn(cluster: ClusterProfile, chart = aLenientChart()): Chart {
  PatternDefaults.of(chart).set({ cluster });
  return chart;
}

/** The chart of an exposed app. Its objects must be valid. */
export function exposed(expose: Expose, props: AppProps = {}, chart = aLenientChart()): Chart {
  aWebApp(chart, { ...props, expose });
  expect(objectsOf(chart).flatMap((object) => schemaErrors(object, KUBERNETES_MINORS[0]))).toEqual([]);
  return chart;
}

export const specOf = (scope: IConstruct, kind: string, name = 'api'): any => objectOf(scope, kind, name).spec;

/** The annotations of an object. `prefix` is removed from their names. */
export function annotationsOf(scope: IConstruct, kind: string, prefix = '', name = 'api'): { [key: string]: string } {
  return Object.fromEntries(Object.entries<string>(objectOf(scope, kind, name).metadata.annotations ?? {}).map(([key, value]) => [key.replace(prefix, ''), value]));
}

export function warningsOf(scope: IConstruct): string[] {
  return scope.node.findAll().flatMap(({ node }) => node.metadata).filter(({ type, data }) => type === WARNING && data.startsWith('expose')).map(({ data }) => data);
}

/** The port numbers that the app's NetworkPolicy opens. */
export function openPorts(scope: IConstruct): number[] {
  return specOf(scope, 'NetworkPolicy').ingress.flatMap(({ ports }: any) => ports).map(({ port }: any) => port).filter(Number.isInteger).sort();
}
