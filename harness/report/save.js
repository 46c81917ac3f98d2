// Saves a figure as a standalone SVG or PNG: the plot as shown, in light colours, with
// its title and caption.
"use strict";
const FONT = "Liberation Sans,Arial,Helvetica,sans-serif";
const MARGIN = 12, MIN_WIDTH = 460, CAPTION_LINES = 4, PNG_WIDTH = 2400;

function element(name, attributes) {
  const e = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, value] of Object.entries(attributes)) e.setAttribute(key, value);
  return e;
}

function wrap(text, font, width) {
  const context = document.createElement("canvas").getContext("2d"), lines = [];
  context.font = font;
  for (const word of text.split(" ")) {
    if (lines.length && context.measureText(lines.at(-1) + " " + word).width <= width) lines[lines.length - 1] += " " + word;
    else lines.push(word);
  }
  return lines;
}

// flatten copies a panel with its CSS variables resolved, as slide editors know none.
function flatten(panel) {
  const drawing = panel.querySelector("g"), copy = drawing.cloneNode(true);
  const originals = drawing.querySelectorAll("[style]");
  copy.querySelectorAll("[style]").forEach((e, i) => {
    const {fill, stroke} = getComputedStyle(originals[i]);
    if ([fill, stroke].includes("rgba(0, 0, 0, 0)")) e.remove(); // a hidden variant
    else Object.assign(e.style, {fill, stroke});
  });
  return copy;
}

function compose(figure) {
  const view = figure.querySelector(".scale :checked")?.value ?? "own";
  const panels = [...figure.querySelectorAll(`.${view} svg`)], box = panels[0].viewBox.baseVal;
  const columns = panels.length == 4 ? 2 : Math.min(panels.length, 3);
  const caption = [...figure.querySelectorAll(".method")].map(p => p.textContent).join(" ");
  let width = Math.max(columns * box.width, MIN_WIDTH);
  while (wrap(caption, `normal 8px ${FONT}`, width).length > CAPTION_LINES) width += 40;
  const zoom = width / columns / box.width;
  const svg = element("svg", {"font-family": FONT, width: width + 2 * MARGIN});
  svg.append(element("rect", {width: "100%", height: "100%", fill: "#fff"}));
  let y = MARGIN / 2;
  const write = (text, size, weight) => {
    for (const line of wrap(text, `${weight} ${size}px ${FONT}`, width)) {
      y += 1.3 * size;
      svg.appendChild(element("text", {x: MARGIN, y, fill: "#222", "font-size": size, "font-weight": weight})).textContent = line;
    }
  };
  write(figure.querySelector(".figure-title strong").textContent, 16, "bold");
  write(figure.querySelector(".figure-title span").textContent, 11, "normal");
  y += MARGIN;
  const theme = document.querySelector("[name=theme]:checked");
  document.getElementById("theme-light").checked = true;
  panels.forEach((panel, i) => {
    const transform = `translate(${MARGIN} ${y}) scale(${zoom}) translate(${i % columns * box.width} ${Math.floor(i / columns) * box.height})`;
    svg.appendChild(element("g", {transform})).append(flatten(panel));
  });
  theme.checked = true;
  y += Math.ceil(panels.length / columns) * box.height * zoom;
  write(caption, 8, "normal");
  const height = Math.ceil(y + MARGIN);
  svg.setAttribute("height", height);
  svg.setAttribute("viewBox", `0 0 ${width + 2 * MARGIN} ${height}`);
  return new XMLSerializer().serializeToString(svg);
}

async function rasterize(svg) {
  const image = new Image(), canvas = document.createElement("canvas");
  image.src = "data:image/svg+xml," + encodeURIComponent(svg);
  await image.decode();
  canvas.width = PNG_WIDTH;
  canvas.height = PNG_WIDTH * image.height / image.width;
  canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise(resolve => canvas.toBlob(resolve));
}

for (const button of document.querySelectorAll("button[data-file]")) {
  button.hidden = false;
  button.addEventListener("click", async () => {
    const svg = compose(button.closest("figure")), download = button.dataset.file;
    const blob = download.endsWith(".png") ? await rasterize(svg) : new Blob([svg], {type: "image/svg+xml"});
    Object.assign(document.createElement("a"), {download, href: URL.createObjectURL(blob)}).click();
  });
}
