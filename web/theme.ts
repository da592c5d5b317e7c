import { colorsTuple, createTheme, type VariantColorsResolver } from "@mantine/core";

/** The tokens of tokens.css for each name of a colour: the text's and the background's. Any other name is teal. */
const TONES: Record<string, [string, string]> = {
  red: ["var(--loss)", "var(--loss-soft)"],
  yellow: ["var(--warn)", "var(--warn-soft)"],
  green: ["var(--good)", "var(--good-soft)"],
  blue: ["var(--info)", "var(--info-soft)"],
  gray: ["var(--ink)", "var(--line)"],
};

const variantColorResolver: VariantColorsResolver = ({ color = "", variant }) => {
  const [strong, soft] = TONES[color] ?? ["var(--teal)", "var(--tint)"];
  const plain = { background: "transparent", hover: soft, color: strong, border: "1px solid transparent" };
  const darker = `color-mix(in srgb, ${strong} 80%, var(--ink))`;
  const border = "1px solid color-mix(in srgb, var(--control) 50%, transparent)";
  if (variant === "filled") return { ...plain, background: strong, hover: darker, color: "var(--on-teal)" };
  if (variant === "default") return { ...plain, background: "var(--surface)", color: "var(--ink)", border };
  return variant === "light" ? { ...plain, background: soft } : plain;
};

const fontFamily = 'Geist, "Hiragino Sans", "Noto Sans CJK JP", system-ui, sans-serif';

/** The sizes and defaults of Mantine's components. What a theme cannot say is in controls.css. */
export const theme = createTheme({
  colors: { rack: colorsTuple("#1c6670") },
  primaryColor: "rack",
  variantColorResolver,
  fontFamily,
  fontFamilyMonospace: 'ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono", "Liberation Mono", monospace',
  fontSizes: { xs: "0.8125rem", sm: "0.875rem", md: "0.875rem", lg: "1rem", xl: "1.25rem" },
  lineHeights: { xs: "1.45", sm: "1.5", md: "1.5" },
  spacing: { xl: "1.5rem" },
  headings: { fontFamily, fontWeight: "500" },
  defaultRadius: "md",
  cursorType: "pointer",
  respectReducedMotion: true,
  components: {
    // Colour alone would not tell a link from the text around it.
    Anchor: { defaultProps: { underline: "always" } },
    Alert: { defaultProps: { variant: "light", radius: 10 }, styles: { message: { color: "var(--ink)" } } },
    Badge: { defaultProps: { variant: "light", component: "span", tt: "none", fz: 12, fw: 500, lts: 0, h: 22, px: 8 } },
    Button: { defaultProps: { variant: "filled" } },
    Checkbox: { defaultProps: { radius: "sm", iconColor: "var(--on-teal)" } },
    Radio: { defaultProps: { iconColor: "var(--on-teal)" } },
    Menu: { defaultProps: { radius: 14, shadow: "md", withInitialFocusPlaceholder: false } },
    Modal: { defaultProps: { radius: 14, padding: "min(32px, 5vw)", xOffset: 8, centered: true } },
    ModalOverlay: { defaultProps: { color: "#0d2327" } }, // a blur makes dialogs slow without a graphics card
    SegmentedControl: { defaultProps: { withItemsBorders: false, radius: 10, bg: "var(--page)" } },
    Table: { defaultProps: { borderColor: "var(--line)" } },
  },
});
