/**
 * The in-doubt page: stuck transactions, the participant that each waits for and since when, the evidence, and the safe
 * actions.
 */

import * as api from '../api.js'
import { html, nothing } from '../lit.js'
import { live, now } from '../live.js'
import { cure, errorInWords, isAbandoned, resolvable } from '../explain.js'
import { ago, plural, since } from '../format.js'
import { empty, forOperators, icon, label, loading, onlyOperators, state, table, transactionLink } from '../ui.js'
import { abortButton, resolveButton, retryButton } from '../actions.js'
import { isStale } from '../health.js'
import { deeds } from '../deeds.js'
import { undecided } from '../undecided.js'

const STEP_STATES = { commit: 'confirming', abort: 'cancelling' }

const COLUMNS = [
  { title: 'Transaction', cell: debt => html`${transactionLink(debt.transaction, debt.name)} ${label(debt)}` },
  { title: 'Branch', cell: debt => html`<code>${debt.step ?? debt.branch}</code> ${state(debt.step && debt.state !== 'hazard' ? STEP_STATES[debt.decision] : debt.state)}` },
  { title: 'Decided', cell: debt => html`to ${debt.decision}, ${ago(debt.since)}` },
  { title: 'Asked', kind: 'number', cell: debt => `${debt.attempts} ×` },
]

/**
 * Only a hazard has its own action, because it needs an operator; other branches complete when their participant
 * recovers.
 */
const steps = participant => ({ title: 'Steps', kind: 'steps', cell: debt =>
  (debt.state === 'hazard' ? resolveButton(debt, { ...debt, participant }, 'Record what you found …') : nothing) })

function matter({ participant, hazards, shown: [first] }) {
  if (hazards && first.decision === 'abort') {
    return [`${participant} cannot cancel a step of a saga.`, 'Fix the cause of the error and retry, or undo the step manually and record that.']
  }
  return hazards
    ? [`${participant} cannot prove that its part of ${plural(hazards, 'transaction')} was committed.`,
      'Check its data; “Record what you found” says how. If the proof is available again, retry instead.']
    : [errorInWords(participant, first.lastError), cure(participant, first.lastError)]
}

function group(debtor, participants) {
  const { participant, branches, hazards, shown } = debtor
  const hidden = branches - shown.length
  const up = participants?.find(one => one.participant === participant)?.instances.filter(one => one.up).length ?? 0
  const [headline, next] = matter(debtor)
  const gone = !hazards && resolvable({ ...shown[0], participant }, participants).allowed
  return html`
    <section class="group">
      <header>
        <div>
          <h2>${icon('triangle', hazards ? 'bad' : 'warn')} ${headline}</h2>
          <p><strong>Next:</strong> ${next}</p>
        </div>
        ${retryButton(shown.map(debt => debt.transaction), branches === 1 ? 'Retry now' : `Retry ${hidden ? `these ${shown.length}` : 'all'}`, 'primary')}
      </header>
      <dl class="facts">
        <div><dt>Participant</dt><dd>${participant}</dd></div>
        <div><dt>Instances</dt><dd>${participants === undefined ? 'not known' : up ? state('up', `${up} up`) : state('down', 'none is up')}</dd></div>
        <div><dt>Waiting</dt><dd>${plural(branches, 'branch', 'branches')} for ${since(debtor.since)}</dd></div>
        ${shown[0].lastError ? html`<div><dt>Last error</dt><dd><samp>${shown[0].lastError}</samp></dd></div>` : nothing}
      </dl>
      ${table(`Branches of ${participant}`, hazards && live.viewer?.operator ? [...COLUMNS, steps(participant)] : COLUMNS, shown, debt => `${debt.transaction}/${debt.branch}`)}
      ${hidden ? html`<p class="muted">and ${plural(hidden, 'more branch', 'more branches')}:
        <a href="/console/transactions?status=committing&participant=${participant}">committing</a>,
        <a href="/console/transactions?status=aborting&participant=${participant}">aborting</a></p>` : nothing}
      ${gone ? forOperators(html`<p class="hint">If ${participant} will never come back, open each transaction and record what you found there.</p>`) : nothing}
    </section>`
}

const ABANDONED = [
  { title: 'Saga', cell: saga => transactionLink(saga.transaction, saga.name) },
  { title: 'Began or resumed', cell: saga => ago(saga.since) },
  { title: 'Steps', kind: 'steps', cell: saga => abortButton({ ...saga, saga: true }) },
]

const abandoned = sagas => html`
  <section class="group">
    <header><div>
      <h2>${icon('triangle', 'warn')} ${plural(sagas.length, 'saga is', 'sagas are')} neither suspended nor decided</h2>
      <p><strong>Next:</strong> Check whether its request is still running. If it is not, abort the saga to cancel its steps.</p>
    </div></header>
    ${table('Abandoned sagas', ABANDONED, sagas, saga => saga.transaction)}
  </section>`

export default ({ paint }) => {
  let participants
  let sagas = []
  const done = deeds(paint)
  return {
    title: () => 'In doubt',
    async poll() {
      done.refresh()
      participants = await api.participants().catch(() => undefined)
      sagas = (await api.runningSagas().catch(() => sagas)).filter(saga => isAbandoned(saga, now()))
      paint()
    },
    view() {
      const { stuck } = live
      return html`
        <h1>In doubt</h1>
        <p class="lead">Transactions with a branch that waits for the decision, or has not executed it. Most complete automatically once
          the service is back. Retrying is always safe. <a href="/concordat/docs/runbook.md#a-transaction-does-not-end">The runbook</a> says more.</p>
        ${!stuck ? loading() : html`
          ${stuck.transactions ? onlyOperators('To retry, or to record what you found,') : nothing}
          ${stuck.undecided ? html`<p class="callout alarm">${plural(stuck.undecided, 'transaction is', 'transactions are')} past the deadline and still undecided: see <a href="/console/cluster">Cluster</a>.</p>` : nothing}
          ${stuck.inquired.transactions ? undecided(stuck.inquired) : nothing}
          ${sagas.length ? abandoned(sagas) : nothing}
          ${stuck.debtors.map(debtor => group(debtor, participants))}
          ${stuck.moreDebtors ? html`<p>and ${plural(stuck.moreDebtors, 'more participant')}.</p>` : nothing}
          ${stuck.transactions + stuck.undecided + stuck.inquired.transactions + sagas.length === 0 && !isStale() ? empty('Nothing is stuck', 'Every decision has been executed, or is being delivered. Stuck transactions appear here automatically.') : nothing}
          ${live.pulse?.leader && live.pulse.leader !== live.pulse.node ? html`<p class="muted">A node lists a branch whose initiator has stopped only if its participant
            reports it or inquires there. Most inquire at the leader, ${live.pulse.leader}. The <code>status</code> command checks all nodes.</p>` : nothing}
          ${done.view()}`}`
    },
  }
}
