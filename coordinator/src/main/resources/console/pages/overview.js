/** The overview page: stuck transactions, the throughput, frequent aborts and the nodes. */

import * as api from '../api.js'
import { frequent } from '../aborts.js'
import { html, nothing } from '../lit.js'
import { live, now } from '../live.js'
import { chart } from '../chart.js'
import { ago, count, duration, list, plural, since } from '../format.js'
import { NODE_COLUMNS, isStale, toleranceInWords } from '../health.js'
import { icon, loading, table } from '../ui.js'

const RECENT = 10

/** The overview groups this many of the newest aborts of the last hour, and reloads them at this interval. */
const ABORTS = { limit: 200, within: 3_600_000, groups: 8, every: 6_000 }

/** Half the default timeout. A younger transaction is probably just running. */
const OPEN_TOO_LONG = 30_000

/** Averages the last few seconds, because single values fluctuate. */
function recent(field) {
  const seconds = live.past.slice(-RECENT)
  return seconds.length ? seconds.reduce((sum, second) => sum + second[field], 0) / seconds.length : 0
}

const rate = number => (number >= 100 ? count(Math.round(number)) : number.toFixed(1))
const newest = field => live.past.findLast(second => second[field] !== undefined)?.[field]

function verdict() {
  const { stuck, pulse } = live
  const open = stuck.inquired.transactions
  if (stuck.transactions === 0 && open > 0 && now() - Date.parse(stuck.inquired.items[0].createdAt) > OPEN_TOO_LONG) {
    return html`
      <section class="verdict alarm">${icon('triangle')}<div>
        <h2>${plural(open, 'transaction is', 'transactions are')} waiting for a decision</h2>
        <p>Their rows stay locked meanwhile. The oldest transaction began ${since(stuck.inquired.items[0].createdAt)} ago.</p></div>
        <a class="button primary" href="/console/in-doubt">See what to do</a></section>`
  }
  if (stuck.transactions === 0) {
    const isCalm = !isStale() && pulse.down.length === 0
    return html`
      <section class="verdict ${isCalm ? 'calm' : ''}">${icon(isCalm ? 'check' : 'ring')}<div>
        <h2>${isStale() ? 'Nothing was stuck at the last update' : 'Nothing is stuck'}</h2>
        <p>${pulse.committing + pulse.aborting === 0 ? 'No decision is waiting to be delivered.' : `${plural(pulse.committing + pulse.aborting, 'decision')} being delivered.`}
          ${open ? html`<a href="/console/in-doubt">${plural(open, 'transaction is', 'transactions are')} waiting for a decision.</a>` : nothing}</p></div></section>`
  }
  const who = stuck.debtors.map(debtor => debtor.participant)
  return html`
    <section class="verdict alarm">${icon('triangle')}<div>
      <h2>${plural(stuck.transactions, 'transaction is', 'transactions are')} stuck</h2>
      <p>${who.length > 3 ? `${plural(who.length + stuck.moreDebtors, 'participant')} have` : `${list(who)} ${who.length === 1 ? 'has' : 'have'}`}
        not executed the decision, the oldest for ${since(stuck.since)}.</p></div>
      <a class="button primary" href="/console/in-doubt">See what to do</a></section>`
}

const tile = (title, figure, note, picture) => html`
  <section class="tile"><h2>${title}</h2><p class="figure">${figure}</p><p class="muted">${note}</p>${picture ?? nothing}</section>`

function tiles() {
  const { past, pulse } = live
  const commits = past.map(second => second.commits)
  const aborts = past.map(second => second.aborts)
  const median = newest('median')
  return html`<div class="tiles">
    ${tile('Commits per second', rate(recent('commits')), 'mean of the last 10 seconds',
      chart('Commits per second in the last five minutes', [{ values: commits, tone: 'good', area: true }]))}
    ${tile('Aborts per second', rate(recent('aborts')), 'mean of the last 10 seconds',
      chart('Aborts per second in the last five minutes', [{ values: aborts, tone: 'plain', area: true }]))}
    ${tile('Decision to completion', median === undefined ? '–' : duration(median),
      median === undefined ? 'no recent completions' : `median; p99 is ${duration(newest('slowest'))}`,
      chart('Milliseconds from a decision to its last acknowledgement', [{ values: past.map(second => second.median), tone: 'info' }], ' ms'))}
    ${tile('In flight', count(pulse.active + pulse.committing + pulse.aborting),
      `${count(pulse.active)} undecided, ${count(pulse.committing)} committing, ${count(pulse.aborting)} aborting`,
      chart('Transactions in flight in the last five minutes', [{ values: past.map(second => second.open), tone: 'info', area: true }]))}
  </div>`
}

const NODES = [...NODE_COLUMNS, { title: 'Address', kind: 'address', cell: node => node.url ?? '–' }]

const ABORT_GROUPS = [
  { title: 'Name', kind: 'named', cell: group => html`
    <a class="name" href=${api.query('/console/transactions', { name: group.name, cause: group.cause })}>${group.name ?? 'without a name'}</a>` },
  { title: 'Initiator', cell: group => [...group.initiators].join(', ') },
  { title: 'Reason', kind: 'reason', cell: group => group.cause },
  { title: 'Aborts', kind: 'number', cell: group => count(group.count) },
  { title: 'Latest', kind: 'short', cell: group => ago(group.latest) },
]

async function recentAborts() {
  const pages = await api.aborts({ limit: ABORTS.limit })
  // A transaction that completes between the two requests is on both pages.
  const distinct = new Map(pages.flatMap(page => page.items).map(one => [one.transaction, one]))
  return [...distinct.values()]
    .filter(one => now() - Date.parse(one.decidedAt) < ABORTS.within)
    .sort((a, b) => Date.parse(b.decidedAt) - Date.parse(a.decidedAt))
    .slice(0, ABORTS.limit)
}

const frequentAborts = aborts => html`
  <h2>Recent aborts</h2>
  ${aborts.length ? html`
    ${table('Recent aborts', ABORT_GROUPS, frequent(aborts, ABORTS.groups), group => group.key)}
    <p class="hint">The most frequent names and reasons among the last ${plural(aborts.length, 'abort')}.</p>`
    : html`<p class="none">No transaction has aborted recently.</p>`}`

export default ({ paint }) => {
  let cluster = null
  let aborts = null
  let abortsDue = 0

  async function loadAborts() {
    abortsDue = Infinity
    aborts = await recentAborts().catch(() => null)
    abortsDue = performance.now() + ABORTS.every
    paint()
  }

  return {
    title: () => 'Overview',
    async poll() {
      // Not awaited: without a leader this takes seconds, and the nodes must stay current.
      if (performance.now() >= abortsDue) {
        loadAborts()
      }
      cluster = await api.cluster().catch(() => null)
    },
    view: () => html`
      <h1>Overview</h1>
      ${live.pulse && live.stuck ? html`${verdict()}${tiles()}` : loading()}
      ${aborts ? frequentAborts(aborts) : nothing}
      ${cluster ? html`
        <h2>Nodes</h2>
        ${table('Nodes', NODES, cluster.members, node => node.node)}
        <p class="hint">${toleranceInWords(cluster.failureTolerance)}</p>` : nothing}`,
  }
}
