// Imitates Grafana's data source for Prometheus, whose package is under the AGPL: how it writes a variable into a query, and
// the data frames that it makes of a result.
const { escapeRegex } = require('@grafana/data');

// formatVariable returns a variable's value for use between the quotes of a label matcher. A variable that can have several
// values becomes a regular expression.
function formatVariable(value, variable) {
  const isPattern = variable.multi || variable.includeAll;
  const text = isPattern ? [value].flat().map(escapeRegex).join('|') : String(value);
  return JSON.stringify(text).slice(1, -1);
}

// framesOf returns the data frames for the result of one of a panel's queries.
function framesOf(panel, target, result) {
  if (target.format === 'table') {
    const valueName = panel.targets.length > 1 ? `Value #${target.refId}` : 'Value';
    return [tableFrame(target, result, valueName)];
  }
  return result.length > 0 ? result.map((series) => seriesFrame(target, series)) : [frame(target, [])];
}

// tableFrame has a row for each series of an instant query, and a column for each label.
function tableFrame(target, result, valueName) {
  const labels = [...new Set(result.flatMap((series) => Object.keys(series.metric)))].sort();
  const labelField = (name) => ({ name, type: 'string', config: {}, values: result.map((series) => series.metric[name] ?? '') });
  const samples = result.map((series) => series.value);
  return frame(target, [timeField(samples), ...labels.map(labelField), valueField(valueName, samples)]);
}

function seriesFrame(target, series) {
  const samples = series.values ?? [series.value];
  const legend = target.legendFormat?.replace(/{{(\w+)}}/g, (_, label) => series.metric[label] ?? '');
  const value = { ...valueField('Value', samples), labels: series.metric, config: { displayNameFromDS: legend } };
  return frame(target, [timeField(samples), value]);
}

function frame(target, fields) {
  return { refId: target.refId, length: fields[0]?.values.length ?? 0, fields };
}

function timeField(samples) {
  return { name: 'Time', type: 'time', config: {}, values: samples.map(([at]) => at * 1000) };
}

function valueField(name, samples) {
  return { name, type: 'number', config: {}, values: samples.map(([, text]) => parseFloat(text.replace('Inf', 'Infinity'))) };
}

module.exports = { formatVariable, framesOf };
