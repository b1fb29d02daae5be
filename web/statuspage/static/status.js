// Optional enhancements: refresh, sort and open rows in place, filter while typing, wrapped commands and copy buttons.
// All content is rendered by the server. The manual uses only the last two.
"use strict";
(() => {
  const refreshMs = Number(document.body.dataset.refresh) * 1000;
  const notice = document.getElementById("connection");
  // A block with more characters scrolls, because marking its thousands of words would slow down each refresh.
  const longestWrapped = 2000;
  // isOpen has the state of each details element that has ever been open, by its ID.
  const isOpen = new Map();
  // After the reader has used the filter, it stays in its place for this long, even if that hides the top of the page.
  const filterUseMs = 60000;
  const form = document.getElementById("filter");
  let loading = null;
  let paused = false;
  let typing = 0; // The timer of a search that is not in the address yet.
  let filterUsedAt = -Infinity;

  // Updating the page. A node that is still wanted stays in the document, and so keeps its focus, selection and
  // scroll position.

  function targetOf(link) { return link.id || link.getAttribute("href"); }

  // nameOf returns what tells an element from its siblings in every version of the page. Siblings with the same name
  // are matched in their order.
  function nameOf(element) {
    const own = element.id || element.dataset.key || element.getAttribute("href");
    if (own) return own;
    if (element.matches("option")) return element.value;
    if (element.matches("section")) return element.getAttribute("aria-labelledby") ?? element.getAttribute("aria-label");
    let links = [];
    if (element.matches("tr")) links = [...element.querySelectorAll("a")];
    if (element.matches("li, .pairs tbody, .fits tbody")) links = [...element.querySelectorAll("a")].slice(0, 1);
    return links.map(targetOf).join(" ") || element.classList[0];
  }

  // keyedChildren returns a key and a node for each child. A text belongs to the element before it.
  function keyedChildren(parent) {
    let last = "";
    return [...parent.childNodes].map((node) => {
      if (node.nodeType !== Node.ELEMENT_NODE) return [`${node.nodeName} after ${last}`, node];
      last = `${node.nodeName} ${nameOf(node)}`;
      return [last, node];
    });
  }

  // editsFor yields the edits that make a node equal to fresh. An edit that changes, moves or removes some text names
  // the node that it disturbs.
  function* editsFor(node, fresh) {
    if (node.isEqualNode(fresh)) return;
    if (node.nodeType !== Node.ELEMENT_NODE) {
      yield {disturbs: node, apply: () => { node.data = fresh.data; }};
    } else if (!node.matches("button.copy")) { // The button may say "Copied".
      yield {apply: () => copyAttributes(node, fresh)};
      yield* editsForChildren(node, fresh);
    }
  }

  function copyAttributes(element, fresh) {
    for (const name of element.getAttributeNames()) {
      if (!fresh.hasAttribute(name)) element.removeAttribute(name);
    }
    for (const {name, value} of fresh.attributes) {
      if (element.getAttribute(name) !== value) element.setAttribute(name, value);
    }
  }

  function* editsForChildren(parent, fresh) {
    const unused = Map.groupBy(keyedChildren(parent), ([key]) => key);
    const wanted = keyedChildren(fresh).map(([key, model]) => ({model, kept: unused.get(key)?.shift()?.[1]}));
    const unplaced = new Set(parent.childNodes);
    for (const [, node] of [...unused.values()].flat()) {
      unplaced.delete(node);
      yield {disturbs: node, apply: () => node.remove()};
    }
    for (const {model, kept} of wanted) {
      const [next = null] = unplaced;
      if (kept !== next) yield {disturbs: kept, apply: () => parent.insertBefore(kept ?? model, next)};
      if (!kept) continue;
      unplaced.delete(kept);
      yield* editsFor(kept, model);
    }
  }

  function editsForPage(next) {
    return [...document.querySelectorAll(".live")].flatMap((part) => [...editsFor(part, next.getElementById(part.id) ?? part)]);
  }

  function disturbsSelection({disturbs}) {
    const selection = document.getSelection();
    return disturbs !== undefined && !selection.isCollapsed && selection.getRangeAt(0).intersectsNode(disturbs);
  }

  // applyEdits restores the focus and the scroll positions, which an element loses if it moves.
  function applyEdits(edits) {
    const focused = document.activeElement;
    const scrolled = [...document.querySelectorAll(".wide, .command")].map((box) => [box, box.scrollLeft, box.scrollTop]);
    for (const edit of edits) edit.apply();
    for (const [box, left, top] of scrolled) {
      if (left || top) box.scrollTo(left, top);
    }
    if (document.activeElement !== focused) successorOf(focused)?.focus({preventScroll: true});
  }

  // successorOf returns a control itself, or its like if it has been removed, as when a row moves to another table.
  function successorOf(control) {
    if (control.isConnected) return control;
    if (control.matches("summary")) return document.getElementById(control.parentElement?.id)?.querySelector("summary");
    if (control.matches("button.copy")) {
      return [...document.querySelectorAll("button.copy")].find((button) => button.nextSibling.isEqualNode(control.nextSibling));
    }
    if (!control.matches("a")) return null;
    const links = [...document.querySelectorAll(".live a")];
    return links.find((link) => targetOf(link) === targetOf(control)) ?? links.find((link) => link.text === control.text);
  }

  // Keeping the reader's place while the height of what is above it changes. Safari does not do that, and no browser does
  // it at the top of a page.

  function topOf(element) { return element.getBoundingClientRect().top; }

  function keepPlace(change) {
    const isInUse = performance.now() - filterUsedAt < filterUseMs;
    const isInView = form !== null && form.getBoundingClientRect().bottom > 0 && topOf(form) < innerHeight;
    if (isInView && (isInUse || scrollY > 0)) keepForm(change, {mayLeaveGap: isInUse});
    else keepSection(change);
  }

  // keepForm adds space where scrolling is not enough: above the list if the card has shrunk, and below a short list.
  function keepForm(change, {mayLeaveGap}) {
    const top = topOf(form);
    change();
    setSpace({gap: 0, height: scrollY + innerHeight});
    const scroll = topOf(form) + scrollY - top;
    setSpace({gap: mayLeaveGap ? Math.max(0, -scroll) : 0, height: scroll + innerHeight});
    scrollUnlessThere(Math.max(0, scroll));
  }

  function keepSection(change) {
    const section = [...document.querySelectorAll("main :is(section, details)")].findLast((element) => topOf(element) < 0);
    const [top, scroll] = [section && topOf(section), scrollY];
    change();
    if (form && scroll === 0) setSpace({gap: 0, height: 0});
    if (!section?.isConnected) return;
    const moved = topOf(section) - top;
    const browserHasScrolled = scrollY !== scroll;
    if (!browserHasScrolled) scrollUnlessThere(scroll + moved);
  }

  // setSpace sets the gap above the list and the least height of the page, in pixels.
  function setSpace({gap, height}) {
    form.parentElement.style.paddingTop = `${gap}px`;
    document.body.style.minHeight = `${Math.max(0, height)}px`;
  }

  // scrollUnlessThere does not interrupt the reader's own scrolling for nothing.
  function scrollUnlessThere(y) {
    if (Math.abs(y - scrollY) >= 0.5) scrollTo(scrollX, y);
  }

  // keepDetails lets the server open a details element, unless the reader has closed it. Only the reader closes one.
  function keepDetails(next) {
    for (const details of document.querySelectorAll("details")) {
      if (details.open || isOpen.has(details.id)) isOpen.set(details.id, details.open);
    }
    for (const details of next.querySelectorAll("details")) details.open = isOpen.get(details.id) ?? details.open;
  }

  // showTrouble also replaces the header's line about the cluster, which the next update restores.
  function showTrouble(sentence) {
    notice.textContent = `${sentence} This page may be out of date.`;
    Object.assign(document.querySelector("#status p"), {className: "bad", textContent: sentence});
  }

  // fetchPage returns null if the exporter does not answer, or a later request has replaced this one.
  async function fetchPage() {
    loading?.abort();
    const request = loading = new AbortController();
    let trouble = "not responding";
    try {
      const response = await fetch(location.href, {signal: AbortSignal.any([request.signal, AbortSignal.timeout(10000)])});
      if (response.headers.has("Retry-After")) trouble = "busy";
      const next = new DOMParser().parseFromString(await response.text(), "text/html");
      if (!next.getElementById("content")) throw new Error("unexpected response");
      return next;
    } catch {
      if (request === loading) showTrouble(`The exporter is ${trouble}.`);
      return null;
    } finally {
      if (request === loading) loading = null;
    }
  }

  // update changes all of the page or nothing, so that "As of" is the time of what is shown.
  async function update({sparesSelection}) {
    const next = await fetchPage();
    if (!next) return;
    keepWordsWhole(next);
    addCopyButtons(next);
    keepDetails(next);
    const edits = editsForPage(next);
    paused = sparesSelection && edits.some(disturbsSelection);
    notice.textContent = paused ? "This page is out of date. It updates when you clear the selection." : "";
    if (!paused) keepPlace(() => applyEdits(edits));
  }

  // refresh does not replace a request that is on its way, which the reader may be waiting for.
  async function refresh() {
    if (!document.hidden && !loading) await update({sparesSelection: true});
  }

  function scheduleRefresh() {
    setTimeout(() => refresh().finally(scheduleRefresh), refreshMs);
  }

  function startRefreshing() {
    document.addEventListener("toggle", ({target}) => isOpen.set(target.id, target.open), {capture: true});
    document.addEventListener("visibilitychange", refresh);
    document.addEventListener("selectionchange", () => {
      if (!paused || !document.getSelection().isCollapsed) return;
      paused = false;
      refresh();
    });
    scheduleRefresh();
  }

  // Commands.

  // keepWordsWhole marks each word of a command, and each flag and date in a sentence, because browsers break a line
  // after any hyphen. Without this, a long command scrolls sideways.
  function keepWordsWhole(page) {
    for (const code of page.querySelectorAll("code.command, .language-sh, .language-bash, .language-console")) {
      if (code.textContent.length <= longestWrapped) markWords(code, /(\S+)/);
    }
    for (const sentence of page.querySelectorAll(".live p, .live strong, #thresholds td, #answer p, .report td, .manual :not(pre) > code")) {
      markWords(sentence, /(\B--\S+|\d{4}-\d\d-\d\d)/);
    }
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

  // labelOf returns the text of a block's button. A block with a label of its own is hidden.
  function labelOf(code) { return code.dataset.copy ?? "Copy"; }

  function addCopyButtons(page) {
    for (const code of page.querySelectorAll("pre > code, code[data-copy]")) {
      code.before(Object.assign(page.createElement("button"), {type: "button", className: "copy", textContent: labelOf(code)}));
    }
  }

  // commandsOf returns the text of a block. Of a transcript in the manual, it leaves out the prompts and the output.
  function commandsOf({textContent}) {
    if (!textContent.startsWith("$ ")) return textContent;
    return [...textContent.matchAll(/^\$ ((?:.*\\\n)*.*)/gm)].map(([, command]) => command).join("\n");
  }

  // copy reports whether the command is on the clipboard. If not, it is selected.
  async function copy(code) {
    try {
      await navigator.clipboard.writeText(commandsOf(code));
      return true;
    } catch { // A page on plain HTTP has no navigator.clipboard, and a browser may refuse its use.
      return copyBySelecting(code);
    }
  }

  function copyBySelecting(code) {
    const fillClipboard = (event) => {
      event.clipboardData.setData("text/plain", commandsOf(code));
      event.preventDefault();
    };
    const wasHidden = code.hidden;
    code.hidden = false; // Hidden text cannot be selected.
    document.getSelection().selectAllChildren(code);
    document.addEventListener("copy", fillClipboard);
    const copied = document.execCommand("copy");
    document.removeEventListener("copy", fillClipboard);
    code.hidden = wasHidden && copied;
    return copied;
  }

  async function onCopyClick(event) {
    const button = event.target.closest("button.copy");
    if (!button) return;
    const code = button.nextSibling;
    const copied = await copy(code);
    button.textContent = copied ? "Copied" : "Selected";
    setTimeout(() => {
      button.textContent = labelOf(code);
      const selection = document.getSelection();
      if (copied && selection.anchorNode === code) selection.removeAllRanges(); // It could hold back the updates.
    }, 2000);
  }

  // The list. The address has its whole state, so a refresh keeps that. The links lag behind the address until a response
  // has come.

  function listURL(params) { return params.size ? `./?${params}` : "./"; }

  function show(params) {
    history.replaceState(null, "", listURL(params));
    update({sparesSelection: false});
  }

  function setAll(params, name, values) {
    params.delete(name);
    for (const value of values) params.append(name, value);
  }

  // search shows the first page of what the form's fields select.
  function search() {
    clearTimeout(typing);
    typing = 0;
    const params = new URLSearchParams(location.search);
    for (const name of ["open", "page", "abandoned_page", "remembered_page"]) params.delete(name);
    for (const {name, value} of form.querySelectorAll("#q, select")) {
      // A field comes before the further values of its parameter. If it is empty or says "any", they go too.
      const [, ...further] = params.getAll(name).filter(Boolean);
      setAll(params, name, value ? new Set([value, ...further]) : []);
    }
    show(params);
  }

  // changedBy returns the address with the changes that a link makes to the state that is shown.
  function changedBy(link) {
    const shown = new URL(document.getElementById("chips").dataset.shown, location.href).searchParams;
    const target = new URLSearchParams(link.search);
    const params = new URLSearchParams(location.search);
    for (const name of new Set([...shown.keys(), ...target.keys()])) {
      const values = target.getAll(name);
      if (JSON.stringify(values) !== JSON.stringify(shown.getAll(name))) setAll(params, name, values);
    }
    return params;
  }

  function onLinkClick(event) {
    const link = event.target.closest("a");
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    if (typing) search();
    const changesList = link.matches("main a:not(#all a, [href^='#'])") && link.pathname === location.pathname;
    if (!changesList) return;
    event.preventDefault();
    if (link.matches(".in-place")) show(changedBy(link));
    else location.assign(listURL(changedBy(link)) + link.hash);
  }

  function startFiltering() {
    document.addEventListener("click", onLinkClick);
    for (const type of ["focusin", "input"]) form.addEventListener(type, () => { filterUsedAt = performance.now(); });
    form.addEventListener("input", ({target}) => {
      clearTimeout(typing);
      if (target.matches("select")) search(); // A response for the old address could change the menu.
      else typing = setTimeout(search, 200);
    });
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      search();
    });
    document.addEventListener("keyup", (event) => { // not keydown: the slash would be typed into the field
      if (event.key !== "/" || event.ctrlKey || event.metaKey || event.altKey || event.target.closest("input, select, textarea")) return;
      form.q.focus();
    });
  }

  keepWordsWhole(document);
  addCopyButtons(document);
  document.addEventListener("click", onCopyClick);
  // After Back, a browser shows the old answer beside the question that was typed last.
  addEventListener("pageshow", ({persisted}) => {
    if (persisted && !form) for (const question of document.forms) question.reset();
  });
  if (form) startFiltering();
  if (refreshMs) startRefreshing();
})();
