/**
 * The drawing half of the page script: it turns the server's answer into elements, and text always stays
 * text.
 */
export const pageDrawing = `
function byId(id) { return document.getElementById(id); }

/** An element with attributes and children. Strings become text nodes, never markup. */
function el(name, attributes, children) {
  var made = document.createElement(name);
  Object.keys(attributes || {}).forEach(function (key) {
    if (attributes[key] !== undefined) made.setAttribute(key, attributes[key]);
  });
  (children || []).forEach(function (child) {
    if (child !== undefined && child !== '') made.append(child);
  });
  return made;
}

function fill(id, children) { byId(id).replaceChildren.apply(byId(id), children); }

/** Remembers which details the user has opened or closed, so that a redraw keeps them. */
var opened = {};
function foldable(key, attributes, isOpen, summary, children) {
  var made = el('details', attributes, [el('summary', { 'data-key': key }, [summary])].concat(children));
  made.open = key in opened ? opened[key] : isOpen;
  made.addEventListener('toggle', function () { opened[key] = made.open; });
  return made;
}

function drawAll(now, before) {
  drawBar(now);
  drawQuestion(now);
  drawFinding(now);
  drawOrigin(now);
  drawRecorded(now, before);
  drawOffers(now);
  fill('nodes', now.nodes.map(nodeCard));
  byId('cuts').textContent = now.cuts === '' ? '' : 'The network is cut: ' + now.cuts;
  fill('flight', now.flight.length === 0 ? [el('li', { class: 'faint' }, ['no messages'])] : now.flight.map(inFlight));
  drawMachine(now);
  drawHistory(now);
  fill('judgements', now.properties.length === 0
    ? [el('li', { class: 'faint' }, ['The system declares none.'])] : now.properties.map(judgement));
  drawStory(now);
  drawComparison(now, before);
  if (before === undefined || before.version !== now.version) drawPicture(now);
}

function drawBar(now) {
  byId('about').textContent = [now.description].concat(now.parameters.join(', ')).filter(Boolean).join(' – ');
  byId('position').textContent = 'step ' + now.position + ' of ' + now.last;
  byId('slider').max = now.last;
  byId('slider').value = now.position;
  byId('slider').disabled = now.last === 0;
  byId('undo').disabled = byId('first').disabled = now.position === 0;
  byId('redo').disabled = byId('last').disabled = now.position === now.last;
  byId('timing').value = now.settings.timing;
  byId('faults').checked = now.settings.faults;
  byId('limited').checked = now.settings.limited;
  byId('seed').value = now.settings.seed;
  byId('scope').textContent = '(' + now.scope + ')';
  var broken = now.properties.filter(function (one) { return one.isViolatedNow && one.status === 'violated'; });
  byId('ending').setAttribute('data-kind', broken.length > 0 ? 'violated' : now.ending.kind);
  byId('ending').textContent = broken.length === 0 ? now.ending.words
    : 'Violated: ' + broken.map(function (one) { return one.name; }).join(', ') + '. ' + now.ending.words;
  byId('said').textContent = now.said;
}

/** What a search can be asked about: the names of the properties. */
function drawQuestion(now) {
  var select = byId('question');
  if (select.options.length > 0) return;
  var names = now.properties.map(function (one) { return el('option', { value: one.name }, [one.name]); });
  select.append.apply(select, [el('option', { value: '' }, ['any property'])].concat(names));
  byId('searching').hidden = !now.canSearch || names.length === 0;
}

function drawFinding(now) {
  var finding = now.finding;
  byId('finding').hidden = finding === undefined;
  byId('stop').hidden = finding === undefined || finding.status !== 'running';
  if (finding === undefined) return;
  byId('finding').setAttribute('data-status', finding.status);
  byId('found').textContent = 'From step ' + finding.step + ': ' + finding.words;
  byId('within').textContent = finding.within === '' ? '' : 'Within: ' + finding.within + '.';
  var notes = finding.notes.map(function (note) { return el('li', { class: 'faint' }, [note]); });
  fill('answers', finding.answers.map(function (one) {
    return el('li', {}, [
      one.name + ': ', el('span', { class: 'status ' + one.status }, [one.word]),
      one.note === '' ? '' : el('span', { class: 'faint' }, [' – ' + one.note]),
      one.hasRun ? showButton(one.name) : '',
    ]);
  }).concat(notes));
}

function showButton(name) {
  var made = el('button', { type: 'button', class: 'small', 'data-key': 'show ' + name }, ['Put it on the path']);
  made.addEventListener('click', function () { act('show', { property: name }); });
  return made;
}

function drawOrigin(now) {
  var origin = now.origin;
  byId('origin').hidden = origin === undefined;
  byId('return').hidden = origin === undefined || origin.isOnPath;
  if (origin === undefined) return;
  var what = origin.kind === 'run' ? 'a recorded run' : origin.kind === 'fuzz' ? 'a run found by fuzzing' : origin.kind === 'explorer' ? 'a saved run' : 'a counterexample';
  var words = 'On the path of ' + what + (origin.property ? ' to “' + origin.property + '”' : '') + ' of ' + origin.decisions + ' decisions. Forward ▶ walks along it; any other choice leaves it.';
  if (!origin.isOnPath) words = 'This path has left that of the file after step ' + origin.leftAt + '.';
  if (origin.loopsFrom !== undefined) words += ' Its cycle begins with step ' + (origin.loopsFrom + 1) + ': after the last step everything repeats from there, forever.';
  byId('origin').textContent = words;
}

function drawRecorded(now, before) {
  var recorded = now.recorded;
  byId('recorded').hidden = recorded === undefined;
  if (recorded === undefined || (before && JSON.stringify(before.recorded) === JSON.stringify(recorded))) return;
  byId('correction').textContent = 'Note: ' + recorded.reason + '.';
  byId('recorded-verdict').textContent = 'Recorded verdict: ' + recorded.verdict;
  byId('recorded-states').textContent = recorded.lastStates && 'Recorded last states: ' + recorded.lastStates;
  var list = byId('recorded-decisions');
  var marker = el('li', { class: 'divergence' }, ['The current code diverges here. The rest is shown as recorded.']);
  list.replaceChildren();
  recorded.decisions.forEach(function (one, index) {
    if (index + 1 === recorded.divergesAt) list.append(marker);
    list.append(el('li', {}, [el('span', { class: 'number' }, [String(index + 1)]), one.label, el('span', { class: 'faint time' }, [' ' + one.time])]));
  });
  list.scrollTop = marker.offsetTop - list.clientHeight / 2;
}

function drawOffers(now) {
  var number = 0;
  var drawn = [];
  var parted = false;
  now.offers.forEach(function (group) {
    if (group.nature === 'fault' && !parted) {
      parted = true;
      drawn.push(el('p', { class: 'parting' }, ['Faults: what could go wrong here']));
    }
    var items = group.offers.map(function (offer) {
      var shortcut = group.nature !== 'fault' && number < 9 ? String(++number) : undefined;
      return el('li', {}, [offerButton(offer, shortcut)]);
    });
    var list = el('ul', {}, items);
    var attributes = { class: 'group ' + group.nature, 'data-kind': group.kind };
    if (group.nature === 'fault') {
      var isOpen = group.offers.length <= 4;
      var few = group.kind === 'cut' && now.fewCuts ? [el('p', { class: 'faint' }, ['Of many partitions only those of one node are listed.'])] : [];
      drawn.push(foldable('group ' + group.kind, attributes, isOpen, group.heading + ' (' + group.offers.length + ')', few.concat(list)));
    } else drawn.push(el('div', attributes, [el('h3', {}, [group.heading]), list]));
  });
  if (drawn.length === 0) drawn.push(el('p', {}, ['Nothing can happen here.']));
  else if (number === 0) drawn.unshift(el('p', {}, ['Nothing goes on by itself here.']));
  fill('offers', drawn);
}

function offerButton(offer, shortcut) {
  var made = el('button', {
    type: 'button', class: offer.isAhead ? 'offer ahead' : 'offer',
    'data-offer': offer.index, 'data-key': 'offer ' + offer.index, 'data-number': shortcut,
  }, [
    shortcut === undefined ? '' : el('kbd', { class: 'number', 'aria-hidden': 'true' }, [shortcut]),
    offer.label,
    offer.does === '' ? '' : el('span', { class: 'does' }, [offer.does]),
    offer.isAhead ? el('span', { class: 'ahead-word' }, [offer.isRecorded ? 'next on the path of the file' : 'next on this path']) : '',
  ]);
  made.addEventListener('click', function () { act('apply', { offer: offer.index }); });
  return made;
}

var statusWords = { up: 'up', down: 'down', waiting: 'waiting for its disk' };

function nodeCard(node) {
  var parts = [el('h3', {}, [el('span', {}, [node.id]), el('span', { class: 'badge ' + node.status }, [statusWords[node.status]])])];
  if (node.unreachable.length > 0) parts.push(el('p', { class: 'obstacle' }, ['cut off from ' + node.unreachable.join(', ')]));
  node.processes.forEach(function (one) {
    if (one.address !== node.id) parts.push(el('p', { class: 'faint' }, [one.address]));
    parts.push(el('p', { class: 'value' }, [one.state + (one.isFinal ? ' (ended)' : '')]));
    if (charts[one.chart] !== undefined) parts.push(chartButton(one));
    // A link can lead to a run whose parameters make another machine.
    else if (Object.keys(charts).length > 0) parts.push(el('p', { class: 'faint' }, ['This page has no statechart of it, since the run has other parameters. Save the run file and explore that.']));
    one.timers.forEach(function (timer) { parts.push(el('p', {}, ['timer ' + timer.name + ' ', el('span', { class: 'faint' }, ['(' + timer.after + ')'])])); });
    if (one.operation !== '') parts.push(el('p', {}, ['to be asked: ' + one.operation]));
    if (one.context !== '') parts.push(foldable('context ' + one.address, {}, false, 'context', [el('pre', {}, [one.context])]));
  });
  if (node.log.length > 0) {
    parts.push(el('p', { class: 'faint' }, ['log' + (node.writes > 0 ? ', a forced write is under way' : '')]));
    parts.push(el('ul', { class: 'log' }, node.log.map(function (record) {
      var whose = record.process === '' ? '' : record.process + ': ';
      return el('li', {}, [(record.isDurable ? '■ ' : '□ ') + whose + record.words, el('span', { class: 'faint' }, [record.isDurable ? ' durable' : ' not durable yet'])]);
    })));
  }
  return el('article', { class: 'node ' + node.status + (node.hasChanged ? ' changed' : ''), 'data-node': node.id, 'aria-label': node.id }, parts);
}

/** The statecharts, by the keys that the processes name. They arrive once. */
var charts = {};
/** The process whose chart is shown, and the chart. */
var charted;

function chartButton(one) {
  var isShown = charted !== undefined && charted.address === one.address;
  var made = el('button', { type: 'button', class: 'chart-of', 'data-key': 'chart ' + one.address, 'aria-pressed': String(isShown) }, ['Statechart']);
  made.addEventListener('click', function () {
    charted = isShown ? undefined : { address: one.address, chart: one.chart };
    draw(shown);
    if (!isShown) byId('machine').scrollIntoView({ block: 'nearest' });
  });
  return made;
}

/** The chart of the chosen process, with the states marked in which it is now. */
function drawMachine(now) {
  byId('machine').hidden = true;
  if (charted === undefined) return;
  var found;
  now.nodes.forEach(function (node) {
    node.processes.forEach(function (one) { if (one.address === charted.address) found = one; });
  });
  var key = found === undefined ? charted.chart : found.chart;
  if (charts[key] === undefined) return;
  byId('machine').hidden = false;
  var host = byId('chart');
  if (host.getAttribute('data-chart') !== key) {
    // Names are escaped where the picture is drawn.
    var parsed = new DOMParser().parseFromString(charts[key], 'image/svg+xml');
    var svg = document.importNode(parsed.documentElement, true);
    host.replaceChildren(svg);
    // As wide as there is room, but never so small that nobody can read it.
    var natural = svg.viewBox.baseVal.width;
    svg.style.width = natural * Math.max(0.85, Math.min(1, host.clientWidth / natural)) + 'px';
    svg.style.height = 'auto';
    host.setAttribute('data-chart', key);
  }
  var first;
  host.querySelectorAll('[data-state]').forEach(function (state) {
    var isLive = found !== undefined && found.live.indexOf(state.getAttribute('data-state')) >= 0;
    state.classList.toggle('live', isLive);
    if (isLive && first === undefined) first = state;
  });
  byId('live').textContent = charted.address + (found === undefined ? ' is not running.' : found.state === '' ? ' is up.' : ' is in ' + found.state + '.');
  if (first === undefined) return;
  var place = first.getBoundingClientRect();
  var frame = host.getBoundingClientRect();
  if (place.left < frame.left || place.right > frame.right) host.scrollLeft += place.left - frame.left - frame.width / 3;
  if (place.top < frame.top || place.bottom > frame.bottom) host.scrollTop += place.top - frame.top - frame.height / 3;
}

function inFlight(one) {
  return el('li', {}, [
    one.from + ' → ' + one.to + ': ' + one.message + (one.copies > 1 ? ' × ' + one.copies : ''),
    one.obstacle === '' ? '' : el('span', { class: 'obstacle' }, [' – ' + one.obstacle]),
  ]);
}

function drawHistory(now) {
  var items = [historyItem(now, { step: 0, label: 'the first state', at: '', nature: 'step', marks: [] })];
  now.history.forEach(function (one) {
    if (one.beginsCycle) items.push(el('li', { class: 'cycle' }, ['↻ the cycle begins here']));
    items.push(historyItem(now, one));
  });
  fill('history', items);
  var current = byId('history').querySelector('.here');
  // Not scrollIntoView: that would move the whole page.
  if (current) byId('history').scrollTop = current.offsetTop - byId('history').offsetTop - byId('history').clientHeight / 2;
}

function historyItem(now, one) {
  var place = one.step === now.position ? 'here' : one.step > now.position ? 'later' : 'past';
  var made = el('button', { type: 'button', 'data-key': 'step ' + one.step, 'aria-current': place === 'here' ? 'step' : undefined }, [
    el('span', { class: 'number' }, [String(one.step)]), one.label,
    one.at === '' ? '' : el('span', { class: 'faint time' }, [' ' + one.at]),
    one.marks.length === 0 ? '' : el('span', { class: 'marks' }, ['⚑ ' + one.marks.join(', ')]),
  ]);
  made.addEventListener('click', function () { act('jump', { step: one.step }); });
  return el('li', { class: place + ' ' + one.nature }, [made]);
}

function judgement(one) {
  var word = one.status === 'open' ? 'open' : one.status;
  if (one.status === 'violated') word = one.isViolatedNow ? 'violated' : 'was violated';
  if (one.status === 'holds') word = one.kind === 'reachable' ? 'reached' : one.exercised ? 'holds' : 'holds, unexercised';
  return el('li', { 'data-property': one.name, title: one.description }, [
    one.name + ': ', el('span', { class: 'status ' + (one.exercised ? one.status.replace(' ', '-') : 'open') }, [word]),
    el('span', { class: 'note' }, [one.note]),
  ]);
}

function drawComparison(now, before) {
  var comparison = now.comparison;
  byId('comparison').hidden = byId('alone').hidden = comparison === undefined;
  if (comparison === undefined) return;
  byId('difference').textContent = comparison.sentence;
  var ended = 'nothing more: the run has ended';
  fill('decisions', comparison.here === undefined && comparison.there === undefined ? [] : [
    el('dt', {}, ['Step ' + (comparison.same + 1) + ' of this run']), el('dd', {}, [comparison.here || ended]),
    el('dt', {}, ['Step ' + (comparison.same + 1) + ' of ' + comparison.name]), el('dd', {}, [comparison.there || ended]),
  ]);
  byId('other-name').textContent = comparison.name;
  byId('after').textContent = now.position === 0 ? 'The nodes at first' : 'The nodes after ' + (now.position === 1 ? '1 step' : now.position + ' steps') + ' of each run';
  fill('compared-nodes', comparison.nodes.map(function (one) {
    return el('tr', { class: one.differs ? 'differs' : undefined }, [
      el('th', { scope: 'row' }, [one.node + (one.differs ? ' ≠' : '')]), el('td', {}, [one.here]), el('td', {}, [one.there]),
    ]);
  }));
  var known = before && before.comparison;
  if (known && known.number === comparison.number && known.name === comparison.name) return;
  ['here', 'there'].forEach(function (which) {
    var picture = byId(which + '-picture');
    picture.alt = 'Space-time diagram of ' + (which === 'here' ? 'this run' : comparison.name) + '. ' + comparison.sentence;
    picture.src = inPage ? inPage.address('/' + which + '.svg') : '/' + which + '.svg?version=' + now.version;
  });
}

function drawStory(now) {
  var parts = now.story.opening.map(function (sentence) { return el('p', {}, [sentence]); });
  now.story.paragraphs.forEach(function (one) {
    parts.push(el('div', { class: 'moment' }, [
      el('div', { class: 'when' }, [one.when]),
      el('div', {}, one.sentences.map(function (sentence) { return el('p', {}, [sentence]); })),
    ]));
  });
  fill('telling', parts);
  byId('telling').scrollTop = byId('telling').scrollHeight;
}

/** How large the diagram is shown; undefined: as it is, or as wide as the page if that is nearly so. */
var zoom;
var headHeight = 28;
function fitting() { return byId('drawing').clientWidth / byId('picture').naturalWidth; }
function sizePicture() {
  var usual = fitting() >= 0.85 ? Math.min(1, fitting()) : 1;
  var scale = zoom || usual;
  ['picture', 'names', 'heads'].forEach(function (id) { byId(id).style.width = byId('picture').naturalWidth * scale + 'px'; });
  // The top of the same picture stays in sight: the names of the nodes.
  byId('heads').style.height = headHeight * scale + 'px';
  byId('heads').style.marginBottom = -headHeight * scale + 'px';
}
function zoomBy(factor) {
  var now = byId('picture').clientWidth / byId('picture').naturalWidth;
  zoom = factor === 0 ? fitting() : Math.min(4, Math.max(0.25, now * factor));
  sizePicture();
}

function drawPicture(now) {
  var picture = byId('picture');
  picture.alt = 'Space-time diagram of the path so far; the story tells the same in words.';
  picture.onload = function () { sizePicture(); byId('drawing').scrollTop = byId('drawing').scrollHeight; };
  picture.src = byId('names').src = inPage ? inPage.address('/diagram.svg') : '/diagram.svg?version=' + now.version;
}
`;
