import { useData, withBase } from 'vitepress';
import { h, onMounted, ref, watch } from 'vue';

/** Mermaid's text has 16 px. A diagram that would have to shrink more to fit is scrolled instead. */
const MIN_SCALE = 0.7;

let loading;
let count = 0;

/** Mermaid is large, so only pages with a diagram load it. */
function loadMermaid() {
  loading ??= new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement('script'), { src: withBase('/mermaid.js'), onload, onerror }));
  });
  return loading.then(() => window.mermaid);
}

async function draw(mermaid, source) {
  const { svg } = await mermaid.render(`diagram-${count++}`, source);
  return { svg, minWidth: MIN_SCALE * svg.match(/viewBox="\S+ \S+ (\S+)/)[1] };
}

/** A flowchart from left to right that is too wide is drawn from top to bottom, if it is narrower then. */
async function drawWithin(width, mermaid, source) {
  const original = await draw(mermaid, source);
  const upright = source.replace(/^(flowchart|graph) LR/, '$1 TB');
  const other = original.minWidth > width && upright !== source ? await draw(mermaid, upright) : original;
  return other.minWidth < original.minWidth ? other : original;
}

/** A Mermaid diagram in the colours of the theme. */
export const Diagram = {
  props: ['source'],
  setup(props) {
    const { isDark } = useData();
    const figure = ref();
    const drawing = ref({ svg: '', minWidth: 0 });
    onMounted(() => watch(isDark, async (dark) => {
      const width = figure.value.clientWidth;
      const mermaid = await loadMermaid();
      mermaid.initialize({ startOnLoad: false, theme: dark ? 'dark' : 'neutral' });
      drawing.value = await drawWithin(width, mermaid, props.source);
    }, { immediate: true }));
    return () => h('figure', {
      ref: figure,
      class: 'diagram',
      tabindex: 0,
      style: { '--min-width': `${drawing.value.minWidth}px` },
      innerHTML: drawing.value.svg,
    });
  },
};
