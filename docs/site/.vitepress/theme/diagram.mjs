import { useData, withBase } from 'vitepress';
import { h, onMounted, ref, watch } from 'vue';

let loading;
let count = 0;

/** Mermaid is large, so only pages with a diagram load it. */
function loadMermaid() {
  loading ??= new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement('script'), { src: withBase('/mermaid.js'), onload, onerror }));
  });
  return loading.then(() => window.mermaid);
}

/** A Mermaid diagram in the colours of the theme. */
export const Diagram = {
  props: ['source'],
  setup(props) {
    const { isDark } = useData();
    const svg = ref('');
    onMounted(() => watch(isDark, async (dark) => {
      const mermaid = await loadMermaid();
      mermaid.initialize({ startOnLoad: false, theme: dark ? 'dark' : 'neutral' });
      svg.value = (await mermaid.render(`diagram-${count++}`, props.source)).svg;
    }, { immediate: true }));
    return () => h('figure', { class: 'diagram', innerHTML: svg.value });
  },
};
