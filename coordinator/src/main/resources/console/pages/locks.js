/** The locks page: each lock with its holder and its waiters, in order of arrival, and the recent deadlocks. */

import * as api from '../api.js'
import { html, nothing } from '../lit.js'
import { ago, local, since } from '../format.js'
import { empty, failure, loading, table, transactionLink } from '../ui.js'

const party = one => (one.transaction ? transactionLink(one.transaction) : html`<code>${one.holder}</code>`)

function holder(lock) {
  if (!lock.token) {
    return html`<span class="muted">reserved for its waiters</span>`
  }
  return html`${party(lock)} <span class="muted">for ${since(lock.acquiredAt)}${lock.owner ? `, owned by ${lock.owner}` : ''}</span>`
}

const waiter = one => html`<li>${party(one)} <span class="muted">for ${since(one.since)}</span></li>`

const COLUMNS = [
  { title: 'Lock', cell: lock => html`<code>${lock.name}</code>` },
  { title: 'Holder', cell: holder },
  { title: 'Token', kind: 'number', cell: lock => lock.token ?? '' },
  { title: 'Ends', cell: lock => (lock.expiresAt ? local(lock.expiresAt) : lock.transaction ? 'with its transaction' : '') },
  { title: 'Waiters', cell: lock => (lock.waiters.length ? html`<ul class="plainlist">${lock.waiters.map(waiter)}</ul>` : html`<span class="muted">none</span>`) },
]

const list = page => (page.items.length
  ? html`${table('Locks', COLUMNS, page.items, lock => lock.name)}
    ${page.next ? html`<p><a href=${api.query('/console/locks', { after: page.next })}>More locks</a></p>` : nothing}`
  : empty('No lock is held', 'A lock appears here while a transaction or a job holds it.'))

const DEADLOCK_COLUMNS = [
  { title: 'When', kind: 'short', cell: deadlock => ago(deadlock.at) },
  { title: 'Aborted', cell: deadlock => transactionLink(deadlock.victim) },
  { title: 'Cycle', cell: deadlock => deadlock.cycle },
]

const recent = deadlocks => html`
  <h2>Recent deadlocks</h2>
  ${deadlocks?.length
    ? table('Recent deadlocks', DEADLOCK_COLUMNS, deadlocks, deadlock => deadlock.victim)
    : html`<p class="muted">${deadlocks ? 'The current leader has found none.' : 'They are not available now.'}</p>`}`

export default ({ paint, query }) => {
  let page = null
  let deadlocks = null
  let problem = null
  return {
    title: () => 'Locks',
    async poll() {
      try {
        // Only a leader has the deadlocks, and the locks are shown without them.
        [page, deadlocks] = await Promise.all([api.locks(query.get('after')), api.deadlocks().catch(() => null)])
        problem = null
      } catch (failed) {
        problem = failed
      }
      paint()
    },
    view: () => html`
      <h1>Locks</h1>
      <p class="lead">Transaction locks and timed locks. Waiters are granted in order of arrival.</p>
      ${problem ? failure(problem, page) : nothing}
      ${page ? html`${list(page)}${recent(deadlocks)}` : problem ? nothing : loading()}`,
  }
}
