/** The size of Mermaid's labels, in pixels. Sequence diagrams ignore the theme's size. */
export const LABEL_SIZES = { sequence: 16, other: 14 };

/** The settings of Mermaid that decide where the labels are. */
export const DIAGRAM_LAYOUT = {
  flowchart: { nodeSpacing: 32, rankSpacing: 40, padding: 10 },
  sequence: { mirrorActors: false, actorMargin: 24, width: 110, height: 40, diagramMarginX: 8 },
};
