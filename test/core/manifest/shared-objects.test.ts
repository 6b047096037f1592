import { Size, Testing } from 'cdk8s';
import { StorageClass, Volume } from '../../../lib';
import { aChart, aStatefulApp } from '../../given';

const volume = (name: string) => Volume.perPod(Size.gibibytes(1), { name, storageClass: StorageClass.awsEbs({ name }) });
const classesIn = (objects: any[]) => objects.filter(({ kind }) => kind === 'StorageClass').map(({ metadata }) => metadata.name);

describe('an object that several constructs share', () => {
  test.each([[[]], [['a']], [['b']], [['a', 'b']], [['a', 'c']]])('is rendered once without %j, and synthesis adds no construct', (removed) => {
    const chart = aChart();
    ['a', 'b', 'c'].forEach((id) => aStatefulApp(chart, { volumes: { '/data': volume('fast') } }, id));
    removed.forEach((id) => chart.node.tryRemoveChild(id));
    chart.node.root.node.lock();
    expect(classesIn(Testing.synth(chart))).toEqual(['fast']);
  });

  test('can be one of several of its kind in a construct', () => {
    const chart = aChart();
    ['a', 'b'].forEach((id) => aStatefulApp(chart, { volumes: { '/data': volume('fast'), '/logs': volume('slow') } }, id));
    expect(classesIn(Testing.synth(chart))).toEqual(['fast', 'slow']);
  });
});
