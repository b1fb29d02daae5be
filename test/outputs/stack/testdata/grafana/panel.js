// Turns the data of a panel into cells, each a text with its color, by Grafana's transformations, overrides, mappings
// and units. A stat is rendered by Grafana's components. Tables and charts are not.
const {
  FieldConfigOptionsRegistry, applyFieldOverrides, createTheme, formattedValueToString, getFieldDisplayName,
  getFieldDisplayValues, standardTransformers, standardTransformersRegistry, transformDataFrame,
} = require('@grafana/data');
const { BigValue, VizRepeater } = require('@grafana/ui');
const { createElement } = require('react');
const { flushSync } = require('react-dom');
const { createRoot } = require('react-dom/client');
const { lastValueFrom } = require('rxjs');
const { unitHeight, unitWidth } = require('./dashboard.js');

const theme = createTheme();
const timeZone = 'utc';

standardTransformersRegistry.setInit(() =>
  [standardTransformers.mergeTransformer, standardTransformers.sortByTransformer, standardTransformers.organizeFieldsTransformer].map((transformer) => ({
    id: transformer.id, name: transformer.name, transformation: () => transformer,
  })),
);

// Grafana registers the options of a field in its application, which is in no package.
const fieldConfigRegistry = new FieldConfigOptionsRegistry(() =>
  ['unit', 'decimals', 'min', 'max', 'noValue', 'mappings', 'thresholds', 'color', 'links', 'custom.cellOptions'].map((id) => ({
    id, name: id, path: id.replace('custom.', ''), isCustom: id.startsWith('custom.'),
    process: (value) => value,
    shouldApply: (field) => id !== 'unit' || field.type === 'number',
  })),
);

async function showPanel(dashboard, panel) {
  const transformed = await lastValueFrom(transformDataFrame(panel.transformations ?? [], await dashboard.query(panel)));
  const context = { theme, timeZone, fieldConfig: panel.fieldConfig, replaceVariables: dashboard.interpolate };
  const data = applyFieldOverrides({ ...context, fieldConfigRegistry, data: transformed });
  if (panel.type === 'stat') {
    return statCells(panel, getFieldDisplayValues({ ...context, data, reduceOptions: panel.options.reduceOptions }));
  }
  const frames = data.filter((frame) => frame.length > 0);
  if (frames.length === 0) {
    return [{ Text: panel.fieldConfig.defaults.noValue ?? 'No data' }];
  }
  return panel.type === 'table' ? tableCells(frames) : frames.map((frame) => seriesCell(panel, frame));
}

function colorName(color) {
  return ['red', 'orange', 'green', 'blue'].find((name) => theme.visualization.getColorByName(name) === color) ?? '';
}

// statCells leaves out the values that are laid out beyond the edge of the panel.
function statCells(panel, values) {
  const size = { width: panel.gridPos.w * unitWidth, height: panel.gridPos.h * unitHeight };
  let area = 0;
  const visible = [];
  const renderValue = ({ value, width, height, count }) => {
    area += width * height;
    if (area <= size.width * size.height) {
      visible.push({ ...panel.options, value: value.display, width, height, count, theme });
    }
    return null;
  };
  render(VizRepeater, { ...size, source: values, renderCounter: 0, itemSpacing: 3, autoGrid: true, orientation: panel.options.orientation, getValues: () => values, renderValue });
  return visible.map((props) => {
    const rendered = render(BigValue, props);
    const name = props.value.title ?? '';
    const named = props.textMode !== 'name' && name !== '' && rendered.startsWith(name);
    return { Name: name, Named: named, Text: named ? rendered.slice(name.length) : rendered, Color: colorName(props.value.color) };
  });
}

// render returns the text of a component.
function render(component, props) {
  const element = document.createElement('div');
  const root = createRoot(element);
  flushSync(() => root.render(createElement(component, props)));
  const text = element.textContent;
  root.unmount();
  return text;
}

// tableCells has the first frame, as Grafana shows only one at a time.
function tableCells([frame]) {
  const names = frame.fields.map((field) => getFieldDisplayName(field, frame));
  return Array.from({ length: frame.length }).flatMap((_, valueRowIndex) => {
    const row = Object.fromEntries(frame.fields.map((field, i) => [names[i], String(field.values[valueRowIndex] ?? '')]));
    return frame.fields.map((field, i) => {
      const display = field.display(field.values[valueRowIndex]);
      return {
        Row: row, Name: names[i], Text: formattedValueToString(display),
        Color: field.config.custom?.cellOptions ? colorName(display.color) : '',
        Link: field.getLinks({ valueRowIndex })[0]?.href,
      };
    });
  });
}

// seriesCell has the last value of a line or a row of bars.
function seriesCell(panel, { fields: [, field] }) {
  const display = field.display(field.values.at(-1));
  return {
    Name: field.config.displayNameFromDS, Text: formattedValueToString(display),
    Color: panel.type === 'timeseries' ? '' : colorName(display.color),
    Bars: field.values.filter((value) => value > 0 && Number.isFinite(value)),
  };
}

module.exports = { showPanel };
