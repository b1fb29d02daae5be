// Answers each line of standard input, a JSON request to open a dashboard, with a line that says what it shows.
// panels_test.go has the formats. The argument is the URL of Prometheus.
require('./browser.js');
const { createInterface } = require('node:readline');
const { openDashboard } = require('./dashboard.js');
const { showPanel } = require('./panel.js');

async function answer({ Dashboard: definition, Query: query, Now: now }) {
  const dashboard = await openDashboard(definition, new URLSearchParams(query), new Date(now), process.argv[2]);
  const cells = [];
  for (const panel of definition.panels.flatMap((outer) => [outer, ...(outer.panels ?? [])])) {
    if (panel.type !== 'row') {
      const shown = await showPanel(dashboard, panel);
      cells.push(...shown.map((cell) => ({ Panel: panel.title, ...cell })));
    }
  }
  return { Variables: dashboard.variableTexts(), Links: dashboard.links(), Cells: cells };
}

async function serve() {
  for await (const line of createInterface({ input: process.stdin })) {
    process.stdout.write(JSON.stringify(await answer(JSON.parse(line))) + '\n');
  }
}

serve().then(
  () => process.exit(0),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
