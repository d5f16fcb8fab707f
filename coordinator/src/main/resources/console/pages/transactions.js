/** The transaction list, newest first: the coordinators' transactions, merged with the history if one is kept. */

import * as api from '../api.js'
import { causeOf, sharedCause } from '../aborts.js'
import { html, nothing } from '../lit.js'
import { ago, local, plural } from '../format.js'
import { now, viewer } from '../live.js'
import { idIn, unquoted } from '../pasted.js'
import { undecided } from '../undecided.js'
import { failure, label, loading, status, table, transactionLink } from '../ui.js'

const LIMIT = 50

/** The number of aborts that are searched for one cause. The coordinators have no filter for it. */
const SEARCHED = 500

/** Milliseconds to wait for the history before the list is shown without it. */
const PATIENCE = 500

const STATUSES = ['active', 'suspended', 'committing', 'committed', 'aborting', 'aborted']
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ'

/** Returns the next greater id. The page after it starts with the given one. */
const successor = id => id.replace(/[^Z]Z*$/, end => DIGITS[DIGITS.indexOf(end[0]) + 1].padEnd(end.length, '0'))

const participantsOf = one => [...new Set([...one.branches.map(branch => branch.participant), ...(one.participants ?? [])])]

/** Reads the filters from the URL. The form and the list both use the result, so they cannot differ. */
function filterOf(query) {
  const given = name => unquoted(query.get(name) ?? '')
  return {
    status: STATUSES.find(one => one === given('status').toLowerCase()) ?? '',
    participant: given('participant').toLowerCase(),
    name: query.get('name') ?? '',
    label: given('label'),
    cause: query.get('cause') ?? '',
    before: /^\d{4}-\d\d-\d\dT[\d:]+$/.test(given('before')) && Date.parse(given('before')) ? given('before') : '',
    after: given('after'),
  }
}

const COLUMNS = [
  { title: 'State', cell: status },
  { title: 'Name and id', cell: one => html`${transactionLink(one.transaction, one.name ?? 'without a name')} ${label(one)}` },
  { title: 'Initiator', cell: one => one.initiator ?? '–' },
  { title: 'Participants', cell: one => participantsOf(one).join(', ') || '–' },
  { title: 'Created', kind: 'short', cell: one => ago(one.createdAt) },
  { title: 'Reason', kind: 'reason', cell: one => causeOf(one) ?? nothing },
]

/** Merges both pages, newest first. The coordinators' entry is more recent than the history's, and wins unless it is a summary. */
export function merged(known, old, limit = LIMIT) {
  const items = new Map([...known.items, ...(old?.items ?? []), ...known.items.filter(one => !one.summary)].map(one => [one.transaction, one]))
  const sorted = [...items.values()].sort((a, b) => (a.transaction < b.transaction ? 1 : -1))
  const more = Boolean(known.next || old?.next) || sorted.length > limit
  // Truncate: beyond the limit, entries that were not fetched from one source may belong between those of the other.
  const shown = sorted.slice(0, limit)
  return { items: shown, next: more ? shown.at(-1)?.transaction : undefined }
}

const isLate = answer => Promise.race([
  answer.then(() => false),
  new Promise(resolve => { setTimeout(resolve, PATIENCE, true) }),
])

export default ({ paint, go, query }) => {
  const filter = filterOf(query)
  let shown = null
  let newer = null
  let open = []
  let problem = null
  let past = nothing
  /** Whether the displayed list includes the history's response, if there is a history. */
  let isWhole = true

  async function load(after) {
    const { before, cause, ...rest } = { ...filter, after }
    if (cause) {
      return withCause(after)
    }
    const end = before && new Date(before)
    const olderThan = end && `PT${Math.max(0, (now() - end) / 1000).toFixed(3)}S`
    const old = finished({ ...rest, to: end && end.toISOString(), limit: LIMIT })
    const known = await api.transactions({ ...rest, olderThan, limit: LIMIT })
    if (shown === null && await isLate(old)) {
      shown = merged(known, null)
      isWhole = false
      past = 'The history has not responded yet.'
      paint()
    }
    return merged(known, await old)
  }

  /** Loads the transactions of one row of the overview's aborts. */
  async function withCause(after) {
    const page = merged(...await api.aborts({ name: filter.name, after, limit: SEARCHED }), SEARCHED)
    const items = page.items.filter(one => (one.name ?? '') === filter.name && sharedCause(one) === filter.cause)
    past = 'Only transactions that the coordinators retain are listed.'
    return { items: items.slice(0, LIMIT), next: items.length > LIMIT ? items[LIMIT - 1].transaction : page.next }
  }

  /**
   * Queries the history. If it is disabled or unreachable, current transactions are still listed, with a note that the
   * list is incomplete.
   */
  async function finished(search) {
    if (!(await viewer())?.history) {
      past = html`Finished transactions are listed as long as the coordinators retain them, normally an hour. Set
        <code>concordat.history.url</code> to keep them.`
      return null
    }
    try {
      const old = await api.history(search)
      past = (old.gaps ?? []).map(gap => html`From ${local(gap.from)} to ${local(gap.to)} some may be missing. `)
      return old
    } catch (failed) {
      past = html`Only transactions that the coordinators retain are listed: ${failed.message}`
      return null
    }
  }

  /** Loads the matching transactions that only their services know, because they have not reached a coordinator yet. */
  async function loadOpen(page) {
    const isSought = (filter.label || filter.name) && ['', 'active'].includes(filter.status) && !(filter.cause || filter.participant || filter.before || filter.after)
    return (isSought ? await api.undecided() : []).filter(one => (!filter.name || one.name === filter.name)
      && (!filter.label || one.label?.toLowerCase() === filter.label.toLowerCase())
      && !page.items.some(listed => listed.transaction === one.transaction))
  }

  /** Offers newer transactions behind a button, so that rows do not move while the user reads them. All shown rows are reloaded. */
  async function poll() {
    try {
      const page = await load(filter.after)
      const top = isWhole && !filter.after ? shown?.items[0]?.transaction : undefined
      const held = top && page.items[0]?.transaction > top ? await load(successor(top)) : null
      open = await loadOpen(page)
      shown = held?.items.length ? held : page
      newer = shown === page ? null : page
      isWhole = true
      problem = null
    } catch (failed) {
      problem = failed
    }
    paint()
  }

  const address = changes => api.query('/console/transactions', { ...filter, ...changes })

  function search(event) {
    event.preventDefault()
    const given = Object.fromEntries(new FormData(event.target))
    const id = idIn(given.text)
    go(id ? `/console/transactions/${id}` : api.query('/console/transactions', filterOf(new URLSearchParams({ ...given, name: unquoted(given.text) }))))
  }

  const option = (value, text, chosen) => html`<option value=${value} ?selected=${value === chosen}>${text}</option>`

  const form = () => html`
    <form class="filters" role="search" @submit=${search}>
      <label class="wide">Id or name <input name="text" type="search" .defaultValue=${filter.name} placeholder="01J… or the exact name" spellcheck="false"></label>
      <label>Business key <input name="label" .defaultValue=${filter.label} placeholder="any" spellcheck="false"></label>
      <label>State <select name="status">${option('', 'any', filter.status)}${STATUSES.map(one => option(one, one, filter.status))}</select></label>
      <label>Participant <input name="participant" .defaultValue=${filter.participant} placeholder="any" spellcheck="false"></label>
      <label>Created before <input name="before" type="datetime-local" .defaultValue=${filter.before}></label>
      <button class="primary">Search</button>
      ${Object.entries(filter).some(([name, value]) => value && name !== 'after') ? html`<a class="button" href="/console/transactions">Show all</a>` : nothing}
    </form>`

  return {
    title: () => 'Transactions',
    every: 4_000,
    poll,
    view: () => html`
      <h1>Transactions</h1>
      ${form()}
      ${filter.cause ? html`<p class="reason"><span class="muted">Aborts with the reason</span> ${filter.cause}</p>` : nothing}
      ${problem ? failure(problem, shown) : nothing}
      ${open.length ? undecided({ transactions: open.length, items: open }) : nothing}
      ${newer ? html`<button class="newer" @click=${() => { shown = newer; newer = null; paint() }}>Show newer transactions</button>` : nothing}
      ${shown ? results() : problem ? nothing : loading()}`,
  }

  function results() {
    return html`
      ${shown.items.length ? table('Transactions', COLUMNS, shown.items, one => one.transaction, 'brief') : open.length ? nothing : html`<p class="none">No transaction matches.
        ${filter.name && !filter.label && !filter.cause ? html`<a href=${address({ name: '', label: filter.name })}>Search for it as a business key</a>` : nothing}
        ${filter.label ? 'A business key must match as a whole. An early abort has no record: search the log of the service that began it.' : nothing}</p>`}
      <p class="pages">
        ${filter.after ? html`<a class="button" href=${address({ after: '' })}>Newest</a>` : nothing}
        <span class="muted">${plural(shown.items.length, 'transaction')} on this page</span>
        ${shown.next ? html`<a class="button" href=${address({ after: shown.next })}>Older</a>` : nothing}
      </p>
      <p class="hint">${past}</p>`
  }
}
