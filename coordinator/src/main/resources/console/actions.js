/** Operator actions on a transaction: retrying, aborting before the decision, and resolving a branch where that is safe. */

import * as api from './api.js'
import { html, nothing } from './lit.js'
import { confirm } from './confirm.js'
import { errorInWords, isOwing, orderOf } from './explain.js'
import { ask, forOperators, icon, label, toast } from './ui.js'

const RETRIES_AT_ONCE = 8

const ANSWER_CHECKS = 8
const ANSWER_PAUSE = 500

/**
 * Polls for the result of a retry. Returns null if every branch has acknowledged, otherwise the reason why one has not.
 * @param asked the response to the retry
 */
async function answer(asked) {
  const before = new Map(asked.branches.map(branch => [branch.branch, branch.attempts]))
  for (let check = 0; check < ANSWER_CHECKS; check++) {
    await new Promise(resolve => { setTimeout(resolve, ANSWER_PAUSE) })
    const current = await api.get(`/v1/transactions/${asked.transaction}`)
    const open = current.branches.filter(branch => isOwing(current, branch))
    if (!open.length) {
      return null
    }
    const told = open.find(branch => branch.lastError && branch.attempts > before.get(branch.branch))
    if (told) {
      return told.state === 'hazard' ? `${told.participant} still cannot ${orderOf(asked, told) === 'abort' ? 'cancel its step' : 'prove it'}.` : errorInWords(told.participant, told.lastError)
    }
  }
  return 'There is no response yet.'
}

/** Retries these transactions immediately and reports the result. */
export async function retry(ids) {
  const left = [...new Set(ids)]
  const all = left.length
  const failures = []
  const obstacles = []
  const work = async () => {
    for (let id = left.pop(); id !== undefined; id = left.pop()) {
      const asked = await api.retry(id).catch(problem => { failures.push(problem) })
      const obstacle = asked && await answer(asked).catch(problem => `The result is unknown: ${problem.message}`)
      if (obstacle) {
        obstacles.push(obstacle)
      }
    }
  }
  await Promise.all(Array.from({ length: RETRIES_AT_ONCE }, work))
  const result = all === 1 ? '' : ` ${all - failures.length - obstacles.length} of ${all} are no longer stuck.`
  if (failures.length) {
    const which = all === 1 ? 'The retry' : `${failures.length} of ${all} retries`
    toast(`${which} failed.${result} ${failures[0].message}`, 'bad')
  } else if (obstacles.length) {
    toast(`Retried.${result} ${obstacles[0]}`, 'warn')
  } else {
    toast(all === 1 ? 'Retried: it is no longer stuck.' : 'Retried: they are no longer stuck.')
  }
}

export const retryButton = (ids, text = 'Retry now', kind = '') => forOperators(html`
  <button class=${kind} title="Always safe: a participant that has already executed the decision only acknowledges it."
    @click=${event => busy(event.currentTarget, () => retry(ids))}>${text}</button>`)

/**
 * A button that opens the dialog for resolving a branch.
 * @param done called after an outcome was recorded
 */
export const resolveButton = (transaction, branch, text, done = () => {}) => forOperators(html`
  <button @click=${async () => (await resolve(transaction, branch)) && done()}>${text}</button>`)

export const abortButton = open => forOperators(html`<button @click=${() => abort(open)}>Abort …</button>`)

const abort = open => confirm('Abort this transaction?', html`
  <blockquote>${open.name ?? nothing} ${label(open)} <code>${open.transaction}</code></blockquote>
  <p>${open.saga ? 'Its steps are cancelled, last first' : 'None of its branches takes effect'}, and an initiator that is still running fails.
    Writes outside the transaction remain.</p>`,
'Yes, abort it', async ({ reason }) => {
  await api.abort(open.transaction, reason)
  return 'The abort is decided. Each service executes it when it receives the decision.'
}, 'danger')

/** Ignores further clicks while the work runs, without removing the focus from the button. */
async function busy(button, work) {
  if (button.getAttribute('aria-busy') === 'true') {
    return
  }
  button.setAttribute('aria-busy', 'true')
  try {
    await work()
  } finally {
    button.removeAttribute('aria-busy')
  }
}

const FOUND = {
  committed: 'The change is there',
  aborted: 'The change is not there',
}

/** Describes the consequence of recording this outcome, given the decision. */
export function consequence(branch, decision, outcome) {
  const agrees = (decision === 'commit') === (outcome === 'committed')
  const record = `This records that branch ${branch.branch} at ${branch.participant} is ${outcome}. ${branch.participant} is not notified, and nothing changes in its database.`
  return agrees
    ? { agrees, text: `${record} That matches the decision, so the transaction is consistent.` }
    : { agrees, text: `${record} But the decision is to ${decision}, and the other branches follow it: the transaction is then only partially applied. It is safer to go back, ${decision === 'commit' ? 'make' : 'undo'} the change at ${branch.participant} by hand, and record that it is ${decision === 'commit' ? '' : 'not '}there.` }
}

/**
 * Prompts for the outcome found at the participant and for a reason, requests confirmation, and resolves the branch.
 * @returns whether the outcome was recorded
 */
async function resolve(transaction, branch) {
  const given = { outcome: null, reason: '', asked: false, sending: false, problem: null }
  return ask((close, repaint) => {
    const set = change => { Object.assign(given, change); repaint() }
    const send = async () => {
      set({ sending: true, problem: null })
      try {
        await api.resolve(transaction.transaction, branch.branch, given.outcome, given.reason.trim())
        toast(`Recorded: branch ${branch.branch} at ${branch.participant} is ${given.outcome}.`)
        close(true)
      } catch (problem) {
        set({ sending: false, problem })
        if (!document.querySelector('dialog')) {
          toast(problem.message, 'bad')
        }
      }
    }
    const submit = event => {
      event.preventDefault()
      if (given.asked) {
        send()
      } else {
        set({ asked: true })
        document.getElementById('dialog-title').focus()
      }
    }
    return html`<form @submit=${submit}>
      <h2 id="dialog-title" tabindex="-1">${given.asked ? 'Record this permanently?' : `What did you find at ${branch.participant}?`}</h2>
      ${given.asked ? confirmation(transaction, branch, given) : questions(transaction, branch, given, set)}
      ${given.problem ? html`<p class="problem" role="alert">${icon('triangle')} ${given.problem.message}</p>` : nothing}
      <div class="buttons">
        <button type="button" ?disabled=${given.sending} @click=${() => (given.asked ? set({ asked: false }) : close(false))}>${given.asked ? 'Back' : 'Cancel'}</button>
        <button type="submit" class=${given.asked ? 'danger' : 'primary'} ?disabled=${given.sending}>${given.asked ? `Yes, record it as ${given.outcome}` : 'Continue'}</button>
      </div>
    </form>`
  })
}

/** The SQL that shows a branch's outcome in the database of a service that uses the starter. */
const evidence = (transaction, branch) => html`
  <details>
    <summary>How to check, in PostgreSQL</summary>
    <pre tabindex="0">select kind, created_at from concordat_fence
 where transaction_id = '${transaction.transaction}'
   and branch = '${branch.branch}';
select gid, prepared from pg_prepared_xacts
 where gid like 'concordat:%${transaction.transaction}%';</pre>
    <p class="hint">A row of kind <code>work</code>: the change is there. Kind <code>tombstone</code>: it is not. A row of the second query:
      it is still prepared; do not record anything, start ${branch.participant} and retry. No row at all: look for the change itself.</p>
  </details>`

const questions = (transaction, branch, given, set) => html`
  <p>Check the data of <strong>${branch.participant}</strong> first. This is for a branch that can never acknowledge:
    one whose outcome cannot be proven, or whose service or database is permanently lost.</p>
  ${evidence(transaction, branch)}
  <fieldset>
    <legend>What the transaction changed there</legend>
    ${Object.entries(FOUND).map(([outcome, text]) => html`
      <label class="choice"><input type="radio" name="outcome" required .checked=${given.outcome === outcome}
        @change=${() => set({ outcome })}><span>${text} <span class="muted">(${outcome})</span></span></label>`)}
  </fieldset>
  <label class="field">How you know
    <textarea required maxlength="1000" rows="3" .value=${given.reason}
      placeholder="Row 4711 is in the ledger; the database was restored from last night's backup"
      @input=${event => set({ reason: event.target.value })}></textarea>
    <span class="hint">Stored permanently with the transaction, together with your name.</span>
  </label>`

function confirmation(transaction, branch, given) {
  const { agrees, text } = consequence(branch, orderOf(transaction, branch), given.outcome)
  return html`
    <p class=${agrees ? '' : 'problem'}>${agrees ? nothing : icon('triangle')} ${text}</p>
    <blockquote>${given.reason}</blockquote>
    <p>This cannot be undone.</p>`
}
