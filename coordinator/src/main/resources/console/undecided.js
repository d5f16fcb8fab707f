/** The transactions that hold locks and have no decision, as their services report them. */

import { html, nothing } from './lit.js'
import { ago, list, plural } from './format.js'
import { icon, label, onlyOperators, table } from './ui.js'
import { abortButton } from './actions.js'

/** The instances that hold the transaction open, and the other participants that inquire about it. */
function heldAt({ holders, branches }) {
  const others = branches.map(branch => branch.participant ?? 'an unnamed participant')
    .filter(name => !holders.some(holder => holder.startsWith(`${name}/`)))
  const all = [...new Set([...holders, ...others])]
  return all.length ? list(all) : 'no known instance'
}

const isLost = one => one.status === 'lost'

const OPEN_ADVICE = html`<p><strong>Next:</strong> Check whether the initiator is still running, and what it waits for. Abort the
  transaction to release its locks before it times out. An abort never undoes a commit.</p>`

const LOST_ADVICE = html`<p><strong>Next:</strong> A transaction whose decision was lost never times out, and may have committed in
  some databases. Do not roll it back by hand: the command <code>lost</code> shows how to finish it.</p>`

const command = one => html`<code>java -jar concordat-coordinator.jar ${isLost(one) ? 'lost --database=…' : `abort ${one.transaction}`} --coordinator=${location.origin}</code>`

const COLUMNS = [
  { title: 'Transaction', cell: one => html`<code>${one.transaction}</code>` },
  { title: 'Name', kind: 'name', cell: one => html`${one.name ?? '–'} ${label(one)}` },
  { title: 'Service', kind: 'name', cell: one => one.initiator ?? '–' },
  { title: 'Began', cell: one => ago(one.createdAt) },
  { title: 'Held at', kind: 'name', cell: heldAt },
  { title: 'Steps', kind: 'steps', cell: one => html`${isLost(one) ? nothing : abortButton(one)}
    <details><summary>Command</summary>${command(one)}</details>` },
]

export const undecided = ({ transactions, items }) => html`
  <section class="group">
    <header><div>
      <h2>${icon('triangle', 'warn')} ${plural(transactions, 'transaction is', 'transactions are')} open, without a decision</h2>
      ${items.some(isLost) ? LOST_ADVICE : nothing}
      ${items.every(isLost) ? nothing : OPEN_ADVICE}
    </div></header>
    ${table('Undecided transactions', COLUMNS, items, one => one.transaction)}
    ${transactions > items.length ? html`<p class="muted">and ${plural(transactions - items.length, 'more transaction')}.</p>` : nothing}
    ${onlyOperators('To abort a transaction,')}
  </section>`
