/** Recent operator actions, with the operator, the result and the reason. */

import * as api from './api.js'
import { html, nothing } from './lit.js'
import { ago } from './format.js'
import { state, table, transactionLink } from './ui.js'

const SHOWN = 10

/** Names what was requested, and so claims no result. */
const WORDS = {
  retry: deed => html`retry ${transactionLink(deed.transaction)}`,
  resolve: deed => (deed.outcome
    ? html`record branch ${deed.branch} of ${transactionLink(deed.transaction)} as ${deed.outcome}`
    : html`record a branch of ${transactionLink(deed.transaction)}`),
  commit: deed => html`commit ${transactionLink(deed.transaction)}`,
  abort: deed => html`abort ${transactionLink(deed.transaction)}`,
  'release-lock': deed => `release lock ${deed.subject}`,
  backup: () => 'download a backup',
  snapshot: deed => `write a snapshot on ${deed.subject}`,
  'hand-over': deed => `make ${deed.subject} the leader`,
  'rewind-time': deed => `move log time back${deed.subject ? ` from ${deed.subject}` : ''}`,
  'remove-member': deed => `remove ${deed.subject}`,
  'seat-voter': deed => `make ${deed.subject} a voter`,
  'seat-standby': deed => `make ${deed.subject} a standby`,
  'delete-lra': deed => `delete LRA ${deed.subject}`,
  'abandon-participant': deed => `abandon LRA participant ${deed.subject}`,
}

const COLUMNS = [
  { title: 'When', kind: 'short', cell: deed => ago(deed.at) },
  { title: 'Who', kind: 'name', cell: deed => deed.operator ?? 'not known' },
  { title: 'Request', kind: 'reason', cell: deed => WORDS[deed.action]?.(deed) ?? `${deed.action} ${deed.subject ?? ''}` },
  { title: 'Result', kind: 'reason', cell: deed => html`${state(deed.result)}${deed.detail ? html`<p class="hint">${deed.detail}</p>` : nothing}` },
  { title: 'Why', kind: 'name', cell: deed => deed.reason ?? nothing },
]

/** @returns `{refresh, view}`, which a page renders below its own content */
export function deeds(paint) {
  let items = []
  let problem = null
  let loading = false
  return {
    /** Need not be awaited: without a leader it takes seconds. */
    async refresh() {
      if (!loading) {
        loading = true
        problem = await api.actions(SHOWN).then(loaded => { items = loaded }, failed => failed)
        loading = false
        paint()
      }
    },
    view: () => (items.length || problem ? html`
      <h2>Recent operator actions</h2>
      ${problem ? html`<p class="muted">They cannot be loaded. ${problem.message}</p>` : table('Recent operator actions', COLUMNS, items, deed => deed.id)}` : nothing),
  }
}
