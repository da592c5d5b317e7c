import mermaidUrl from "@mermaid-js/tiny/dist/mermaid.tiny.js?url";
import { useData } from "vitepress";
import { defineComponent, h, onMounted, ref, watch } from "vue";

interface Mermaid {
  initialize(config: object): void;
  render(id: string, text: string): Promise<{ svg: string }>;
}

/** Mermaid's colours, by the portal's token that each takes. */
const COLOURS = {
  "--surface": ["background", "edgeLabelBackground"],
  "--tint": ["primaryColor", "secondaryColor"],
  "--page": ["tertiaryColor", "clusterBkg"],
  "--line": ["clusterBorder"],
  "--teal": ["primaryBorderColor"],
  "--dim": ["lineColor"],
  "--ink": ["primaryTextColor", "textColor", "titleColor", "noteTextColor"],
  "--warn-soft": ["noteBkgColor"],
  "--equity": ["noteBorderColor"],
};
/** A diagram shrinks to its column only so far, and scrolls sideways after that. */
const LEAST_SCALE = 0.5;

let loading: Promise<Mermaid> | undefined;
let drawnCount = 0;

/** Mermaid is large, so only a page with a diagram loads it. */
function loadMermaid(): Promise<Mermaid> {
  return (loading ??= new Promise((resolve, reject) => {
    const script = Object.assign(document.createElement("script"), { src: mermaidUrl });
    script.onload = () => resolve((window as unknown as { mermaid: Mermaid }).mermaid);
    script.onerror = () => {
      loading = undefined;
      reject(new Error("Mermaid could not be loaded"));
    };
    document.head.append(script);
  }));
}

/** Mermaid computes with its colours, so it needs their values in the current scheme. */
function currentColours(): Record<string, string> {
  const probe = document.body.appendChild(document.createElement("span"));
  const colours = Object.entries(COLOURS).flatMap(([token, names]) => {
    probe.style.color = `var(${token})`;
    return names.map((name) => [name, getComputedStyle(probe).color] as const);
  });
  probe.remove();
  return Object.fromEntries(colours);
}

/** A diagram in the portal's colours. Its text stands in until it is drawn, and stays if it cannot be. */
export const MermaidDiagram = defineComponent({
  props: { encoded: { type: String, required: true } },
  setup(props) {
    const { isDark } = useData();
    const svg = ref<string>();
    const draw = async () => {
      const [mermaid] = await Promise.all([loadMermaid(), document.fonts.load("1em Geist")]);
      const { fontFamily } = getComputedStyle(document.body);
      const themeVariables = { ...currentColours(), darkMode: isDark.value, fontFamily };
      mermaid.initialize({
        startOnLoad: false,
        suppressErrorRendering: true,
        theme: "base",
        look: "classic",
        fontFamily,
        themeVariables,
        sequence: { width: 96, height: 44, actorMargin: 12, diagramMarginX: 8, mirrorActors: false, wrap: true },
      });
      svg.value = (await mermaid.render(`diagram-${++drawnCount}`, decodeURIComponent(props.encoded))).svg;
    };
    onMounted(() => watch([isDark, () => props.encoded], draw, { immediate: true, flush: "post" }));
    return () => {
      if (svg.value === undefined) return h("pre", { class: "diagram" }, decodeURIComponent(props.encoded));
      const width = Number(/viewBox="\S+ \S+ (\S+)/.exec(svg.value)?.[1] ?? 0);
      const style = { "--least-width": `${width * LEAST_SCALE}px` };
      return h("figure", { class: "diagram", tabindex: 0, style, innerHTML: svg.value });
    };
  },
});
