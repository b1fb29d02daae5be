// Provides the globals of a browser, which Grafana's packages use as soon as they are loaded.
const { JSDOM } = require('jsdom');

const { window } = new JSDOM('', { url: 'http://localhost/' });
const ignore = () => {};
class Observer {
  observe = ignore;
}
Object.assign(window, {
  grafanaBootData: { user: {}, settings: {}, navTree: [] },
  matchMedia: () => ({ addEventListener: ignore, addListener: ignore }),
  IntersectionObserver: Observer,
  ResizeObserver: Observer,
});
window.HTMLCanvasElement.prototype.getContext = () => ({ measureText: (text) => ({ width: 7 * text.length }) });

const lacking = Object.getOwnPropertyNames(window).filter((name) => !(name in globalThis));
for (const name of [...lacking, 'CustomEvent']) {
  Object.defineProperty(globalThis, name, { configurable: true, get: () => window[name] });
}
console.log = console.error; // Standard output carries the answers.
