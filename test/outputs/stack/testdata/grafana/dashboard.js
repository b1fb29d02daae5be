// Opens a dashboard: its variables, its links and the queries of its panels. Variables and interpolation are
// Grafana's. The requests to Prometheus imitate Grafana's server.
const { dateTime, rangeUtil } = require('@grafana/data');
const { EmbeddedScene, MultiValueVariable, SceneCanvasText, SceneVariableSet, TextBoxVariable, sceneGraph } = require('@grafana/scenes');
const { from, lastValueFrom } = require('rxjs');
const { formatVariable, framesOf } = require('./prometheus.js');

const scrapeSeconds = 30;

// A panel's width in pixels for each of the 24 units of the page, and its height for each unit.
const unitWidth = 64;
const unitHeight = 38;

async function openDashboard(definition, url, now, prometheus) {
  const dashboard = new Dashboard(definition, now, prometheus);
  for (const variable of dashboard.variables) {
    const key = `var-${variable.state.name}`;
    const values = url.getAll(key);
    if (values.length > 0) {
      variable.urlSync.updateFromUrl({ [key]: values.length === 1 ? values[0] : values });
    }
    if (variable instanceof LabelValues) {
      await lastValueFrom(variable.validateAndUpdate());
    }
  }
  return dashboard;
}

class LabelValues extends MultiValueVariable {
  getValueOptions() {
    return from(this.state.load());
  }
}

class Dashboard {
  constructor(definition, now, prometheus) {
    Object.assign(this, { definition, now, prometheus });
    this.variables = definition.templating.list.map((variable) => this.newVariable(variable));
    this.scene = new EmbeddedScene({
      body: new SceneCanvasText({ text: '' }),
      $variables: new SceneVariableSet({ variables: this.variables }),
    });
  }

  newVariable({ type, name, query, current, multi, includeAll, allValue }) {
    if (type !== 'query') {
      return new TextBoxVariable({ name, value: current?.value ?? query });
    }
    return new LabelValues({
      type, name, includeAll, allValue, isMulti: multi, defaultToAll: includeAll,
      value: current?.value ?? '', text: current?.text ?? '', options: [],
      load: () => this.labelValues(query.query),
    });
  }

  interpolate = (text, scopedVars, format) => sceneGraph.interpolate(this.scene, text, scopedVars, format);

  variableTexts() {
    const textOf = (variable) => variable.getValueText?.() ?? variable.getValue();
    return Object.fromEntries(this.variables.map((variable) => [variable.state.name, textOf(variable)]));
  }

  // links returns the URLs by title. A link that has a placement is in a menu, and not in the header.
  links() {
    const inHeader = this.definition.links.filter((link) => !link.placement);
    const urlOf = (link) => (link.url ?? '') + (link.includeVars ? '?${__all_variables}' : '');
    return Object.fromEntries(inHeader.map((link) => [link.title, this.interpolate(urlOf(link))]));
  }

  // range returns the time range in Unix seconds.
  range(timeFrom) {
    const relative = timeFrom ? { from: `now-${timeFrom}`, to: 'now' } : this.definition.time;
    const resolve = (text) => {
      const [, sign, span] = text.match(/^now(?:([+-])(\w+))?$/);
      const offset = span ? rangeUtil.intervalToSeconds(span) : 0;
      return this.now / 1000 + (sign === '-' ? -offset : offset);
    };
    return { start: resolve(relative.from), end: resolve(relative.to) };
  }

  async request(path, parameters) {
    const response = await fetch(`${this.prometheus}/api/v1/${path}?${new URLSearchParams(parameters)}`);
    const { data, error } = await response.json();
    if (error) {
      throw new Error(`${error}: ${JSON.stringify(parameters)}`);
    }
    return data;
  }

  async labelValues(query) {
    const { selector, label } = this.interpolate(query, {}, formatVariable).match(/^label_values\((?<selector>.+), (?<label>\w+)\)$/).groups;
    const values = await this.request(`label/${label}/values`, { 'match[]': selector, ...this.range() });
    return values.map((value) => ({ label: value, value }));
  }

  // query returns the data frames of a panel, before its transformations.
  async query(panel) {
    const { start, end } = this.range(panel.timeFrom);
    const points = panel.maxDataPoints ?? panel.gridPos.w * unitWidth;
    const { intervalMs } = rangeUtil.calculateInterval({ from: dateTime(start * 1000), to: dateTime(end * 1000) }, points, `${scrapeSeconds}s`);
    const step = intervalMs / 1000;
    const builtIn = {
      __interval: { value: `${step}s` },
      __interval_ms: { value: intervalMs },
      __rate_interval: { value: `${Math.max(step + scrapeSeconds, 4 * scrapeSeconds)}s` },
      __range: { value: `${end - start}s` },
    };
    const frames = [];
    for (const target of panel.targets) {
      const query = this.interpolate(target.expr, builtIn, formatVariable);
      const { result } = target.instant
        ? await this.request('query', { query, time: end })
        : await this.request('query_range', { query, step, start: start - (start % step), end: end - (end % step) });
      frames.push(...framesOf(panel, target, result));
    }
    return frames;
  }
}

module.exports = { openDashboard, unitHeight, unitWidth };
