/// <reference types="vitepress/client" />
import type { Theme } from "vitepress";
import DefaultTheme from "vitepress/theme-without-fonts";

import "../../../web/tokens.css";
import "./manual.css";
import { MermaidDiagram } from "./diagram.ts";

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => void app.component("MermaidDiagram", MermaidDiagram),
} satisfies Theme;
