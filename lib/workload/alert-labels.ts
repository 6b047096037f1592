import { Check, Labels, quote } from '../core';
import type { AlertingRule } from './alert';
import { STATUS_DESCRIPTION, describedFor } from './runbook';

type AlertLabels = { [label: string]: string };

/** As Prometheus spells the label of Kubernetes. Its own `instance` is the address of a pod. */
const INSTANCE = 'app_kubernetes_io_instance';
const RESERVED = ['alertname', 'severity', INSTANCE];
const LABEL_NAME = /^(?!__)[a-zA-Z_][a-zA-Z0-9_]*$/;

/** Checks the option `alertLabels`. */
export function checkAlertLabels(check: Check, labels: AlertLabels): void {
  const prop = 'metrics: alertLabels';
  check.map(prop, labels);
  check.each(Object.entries(labels), ([name, value]) => {
    check.that(LABEL_NAME.test(name),
      () => `${prop} has ${quote(name)}, which is no label of Prometheus: use a name such as 'on_call'`);
    check.that(!RESERVED.includes(name), () => `${prop} has ${quote(name)}, which each alert sets: use another name`);
    check.string(`${prop}.${name}`, value);
    check.that(value !== '', `${prop}.${name} is empty, and Prometheus drops such a label: give it a value`);
  });
}

/** Returns the labels that tell the alerts of a workload from those of all others. */
export function identityOf(labels: Labels, namespace: string | undefined): AlertLabels {
  return { ...namespace === undefined ? {} : { namespace }, [INSTANCE]: labels.all['app.kubernetes.io/instance'] };
}

/** Adds the labels by which Alertmanager routes. An expression can't supply them once its series are gone. */
export function addressed(rule: AlertingRule, identity: AlertLabels, ofTeam: AlertLabels): AlertingRule {
  const { namespace, [INSTANCE]: instance } = identity;
  const isConfined = namespace === undefined || rule.expr.includes(`{namespace="${namespace}"`);
  // series of other namespaces keep their label. Unlike `$labels`, this form is also valid in a template of Helm
  const ofSeries: AlertLabels = isConfined ? {} : { namespace: `{{ or (.Labels).namespace \`${namespace}\` }}` };
  const description = describedFor(rule.annotations.description ?? STATUS_DESCRIPTION, instance, namespace);
  return {
    ...rule,
    labels: { ...rule.labels, ...identity, ...ofSeries, ...ofTeam },
    annotations: { ...rule.annotations, description },
  };
}
