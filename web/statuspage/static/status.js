// Optional enhancements: refresh, sort and open rows in place, filter while typing, wrapped commands and copy buttons.
// All content is rendered by the server.
"use strict";
(() => {
  const refreshMs = Number(document.body.dataset.refresh) * 1000;
  const connection = document.getElementById("connection");
  // A block with more characters scrolls, because marking its thousands of words would slow down each refresh.
  const longestWrapped = 2000;
  let loading = null;
  let timer = 0;

  // selectorFor returns a selector that finds the element again after a refresh.
  function selectorFor(element) {
    if (element.id) return "#" + CSS.escape(element.id);
    const href = element.getAttribute("href");
    return href ? `a[href=${CSS.escape(href)}]` : "";
  }

  function hasSelection(part) {
    const selection = document.getSelection();
    return !selection.isCollapsed && part.contains(selection.anchorNode);
  }

  function replace(part, fresh) {
    if (part.innerHTML === fresh.innerHTML || hasSelection(part)) return;
    const active = document.activeElement;
    const key = part.contains(active) ? selectorFor(active) : "";
    const nth = key ? [...part.querySelectorAll(key)].indexOf(active) : 0; // rows share links
    const open = new Set([...part.querySelectorAll("details[open]")].map((d) => d.id));
    part.replaceChildren(...fresh.childNodes);
    for (const details of part.querySelectorAll("details")) details.open = open.has(details.id);
    if (key) [...part.querySelectorAll(key)].slice(0, nth + 1).pop()?.focus({preventScroll: true});
  }

  async function load(address) {
    loading?.abort();
    const request = loading = new AbortController();
    const focused = copyButtons().indexOf(document.activeElement);
    try {
      const response = await fetch(address, {signal: AbortSignal.any([request.signal, AbortSignal.timeout(10000)])});
      const next = new DOMParser().parseFromString(await response.text(), "text/html");
      if (!next.getElementById("content")) throw new Error("unexpected response");
      keepWordsWhole(next);
      for (const part of document.querySelectorAll(".live")) {
        const fresh = next.getElementById(part.id);
        removeCopyButtons(part);
        if (fresh) replace(part, fresh);
      }
      connection.textContent = "";
    } catch {
      if (request !== loading) return;
      connection.textContent = "The exporter is not responding. This page may be out of date.";
    }
    addCopyButtons();
    if (focused >= 0) copyButtons()[focused]?.focus({preventScroll: true});
  }

  function scheduleRefresh() {
    clearTimeout(timer);
    timer = setTimeout(async () => {
      if (!document.hidden) await load(location.href);
      scheduleRefresh();
    }, refreshMs);
  }
  document.addEventListener("visibilitychange", () => { if (!document.hidden) load(location.href); });

  // keepWordsWhole marks each word of a command, and each flag and date in a sentence, because browsers break a line
  // after any hyphen. Without this, a long command scrolls sideways.
  function keepWordsWhole(page) {
    for (const code of page.querySelectorAll("code.command")) {
      if (code.textContent.length <= longestWrapped) markWords(code, /(\S+)/);
    }
    for (const sentence of page.querySelectorAll(".live p, .live strong")) markWords(sentence, /(\B--\S+|\d{4}-\d\d-\d\d)/);
  }
  function markWords(element, pattern) {
    for (const text of [...element.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE)) {
      const parts = text.data.split(pattern); // the matches have the odd indexes
      if (parts.length === 1) continue;
      const marked = document.createDocumentFragment();
      parts.forEach((part, i) => marked.append(i % 2 ? word(part) : part));
      text.replaceWith(marked);
    }
  }
  function word(textContent) { return Object.assign(document.createElement("span"), {className: "word", textContent}); }

  // Copy buttons are removed before a part is compared with the server's HTML.
  function copyButtons() { return [...document.querySelectorAll("button.copy")]; }
  function removeCopyButtons(part) {
    for (const button of part.querySelectorAll("button.copy")) button.remove();
  }
  function addCopyButtons() {
    if (!navigator.clipboard) return;
    for (const code of document.querySelectorAll("pre > code.command")) {
      if (code.parentElement.querySelector("button.copy")) continue;
      const button = document.createElement("button");
      button.type = "button";
      button.className = "copy";
      button.textContent = "Copy";
      button.addEventListener("click", async () => {
        await navigator.clipboard.writeText(code.textContent);
        button.textContent = "Copied";
        setTimeout(() => { button.textContent = "Copy"; }, 2000);
      });
      code.before(button);
    }
  }

  // The URL holds the sort order and the opened rows, so later refreshes keep them.
  document.addEventListener("click", (event) => {
    const link = event.target.closest("a.in-place");
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    document.getSelection().removeAllRanges(); // a selection would hold back the update
    history.replaceState(null, "", "./" + link.search);
    load(location.href);
  });

  const form = document.getElementById("filter");
  if (form) {
    let typing = 0;
    const search = () => {
      const wanted = new URLSearchParams([...new FormData(form)].filter(([, value]) => value));
      const address = wanted.size ? "./?" + wanted : "./";
      history.replaceState(null, "", address);
      load(location.href);
    };
    form.addEventListener("input", () => {
      clearTimeout(typing);
      typing = setTimeout(search, 200);
    });
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      clearTimeout(typing);
      search();
    });
    document.addEventListener("keyup", (event) => { // not keydown: the slash would be typed into the field
      if (event.key !== "/" || event.ctrlKey || event.metaKey || event.altKey || event.target.closest("input, select, textarea")) return;
      form.q.focus();
    });
  }

  keepWordsWhole(document);
  addCopyButtons();
  scheduleRefresh();
})();
