/** Recent operator actions, with the operator and the reason. Shown only if a history is kept. */

import * as api from './api.js'
import { html, nothing } from './lit.js'
import { ago } from './format.js'
import { viewer } from './live.js'
import { table } from './ui.js'

const SHOWN = 10
const PAUSE = 10_000

const transaction = id => html`<a href="/console/transactions/${id}"><code>${id}</code></a>`

const WORDS = {
  retry: deed => html`retried ${transaction(deed.transaction)}`,
  resolve: deed => html`recorded branch ${deed.branch} of ${transaction(deed.transaction)} as ${deed.outcome}`,
  commit: deed => html`committed ${transaction(deed.transaction)} of another principal`,
  abort: deed => html`aborted ${transaction(deed.transaction)} of another principal`,
  'release-lock': deed => `released lock ${deed.subject}`,
  backup: () => 'took a backup',
  'hand-over': deed => `let ${deed.subject} lead`,
  'rewind-time': deed => `moved log time back from ${deed.subject}`,
  'remove-member': deed => `removed ${deed.subject}`,
  'seat-voter': deed => `made ${deed.subject} a voting member`,
  'seat-standby': deed => `made ${deed.subject} a standby`,
}

const COLUMNS = [
  { title: 'When', kind: 'short', cell: deed => ago(deed.at) },
  { title: 'Who', cell: deed => deed.operator ?? 'not known' },
  { title: 'What', cell: deed => WORDS[deed.action]?.(deed) ?? `${deed.action} ${deed.subject ?? ''}` },
  { title: 'Why', cell: deed => deed.reason ?? '' },
]

/** @returns `{poll, view}`, which a page renders below its own content */
export function deeds() {
  let items = []
  let asked = 0
  return {
    async poll() {
      if (Date.now() - asked < PAUSE || !(await viewer())?.history) {
        return
      }
      asked = Date.now()
      items = await api.get(`/v1/history/actions?limit=${SHOWN}`).then(page => page.items, () => items)
    },
    view: () => (items.length ? html`
      <h2>Recent operator actions</h2>
      ${table('Recent operator actions', COLUMNS, items, deed => deed.id)}` : nothing),
  }
}
