/** The page of one transaction: its problem, the next step, and all known details. */

import * as api from '../api.js'
import { causeOf } from '../aborts.js'
import { html, nothing } from '../lit.js'
import { live, now, viewer } from '../live.js'
import { calls, explain, explainMiscount, explainUnlisted, holdup, isOpen, isOwing, isStep, nameOf, resolvable } from '../explain.js'
import { at, due, duration, local, since } from '../format.js'
import { failure, forOperators, icon, label, loading, onlyOperators, state, status, table, toast } from '../ui.js'
import { abortButton, resolveButton, retryButton } from '../actions.js'
import { idIn } from '../pasted.js'
import { detailOf, eventInWords, timeline } from '../timeline.js'
import { undecided } from '../undecided.js'

const TONES = { calm: 'check', warning: 'triangle', alarm: 'triangle' }

/** The coordinator's own text addresses a client that wants to commit. */
const NO_RECORD = {
  title: 'This transaction has no record',
  message: 'An abort that leaves nothing to roll back in other services reaches no coordinator, as when the first call returns an error.'
    + ' Search the log of the service that began the transaction for this id: its line “Global transaction aborted” has the cause.'
    + ' Otherwise the transaction is still running, has committed without a coordinator, or belongs to another cluster.',
}

const fact = (term, value) => (value ? html`<div><dt>${term}</dt><dd>${value}</dd></div>` : nothing)

async function copy(id) {
  try {
    // Browsers offer the clipboard only over HTTPS and on localhost.
    await navigator.clipboard.writeText(id)
    toast('The id is copied.')
  } catch {
    toast('This browser does not let the page copy. Select the id instead.', 'bad')
  }
}

/** Renders when the branch acknowledged, or when the next delivery attempt is due. */
function answer(branch, participants) {
  if (branch.acknowledgedAt) {
    return at(branch.acknowledgedAt)
  }
  if (branch.nextAttemptAt) {
    const wait = Date.parse(branch.nextAttemptAt) - now()
    if (wait <= 0 && resolvable(branch, participants).allowed) {
      return 'as soon as it is back'
    }
    return wait > 0 ? html`<time datetime=${branch.nextAttemptAt} title=${branch.nextAttemptAt}>retry in ${duration(Math.ceil(wait / 1000) * 1000).replace('.0', '')}</time>` : 'being delivered'
  }
  return branch.state === 'hazard' ? 'not retried automatically' : '–'
}

export default ({ paint, argument }) => {
  const id = idIn(argument) ?? argument
  let shown = null
  let problem = null
  let participants
  let open = []
  let unlisted = []

  const columns = () => [
    { title: 'Branch', cell: branch => html`<code>${branch.branch}</code>` },
    { title: 'Participant', cell: branch => html`<a href="/console/participants">${branch.participant}</a>${branch.instance ? html` <span class="muted">held by ${branch.instance}</span>` : nothing}` },
    { title: 'Vote', cell: branch => branch.vote ?? html`<span class="muted">none</span>` },
    { title: 'State', cell: branch => state(branch.state) },
    { title: 'Asked', kind: 'number', cell: branch => `${branch.attempts} ×` },
    { title: 'Answer', cell: branch => answer(branch, participants) },
  ]

  function steps() {
    const all = shown.branches.filter(isStep)
    return html`<h2>Steps</h2>
      ${all.length ? table('Steps', [
        { title: 'Step', cell: step => all.indexOf(step) + 1 },
        { title: 'Name', kind: 'name', cell: step => html`<code>${nameOf(step)}</code>` },
        columns()[1],
        { title: 'State', cell: step => html`${state(step.stepState ?? step.state)} <span class="muted">${holdup(shown, step)}</span>` },
        ...columns().slice(-2),
      ], all, step => step.branch) : html`<p class="none">No step has started.</p>`}`
  }

  function branches() {
    const others = shown.branches.filter(branch => !isStep(branch))
    if (others.length) {
      return html`<h2>Branches</h2>${table('Branches', columns(), others, branch => branch.branch)}`
    }
    return shown.saga ? nothing : html`<h2>Branches</h2>
      <p class="none">${shown.decision ? 'Its decision lists no branch.' : 'None is enlisted yet. A commit can still list branches that services hold.'}</p>`
  }

  const record = branch => resolveButton(shown, branch, `Record what you found at ${branch.participant} …`, poll)

  /**
   * Offers manual resolution. A branch that is merely late completes automatically, unless its service is gone
   * permanently.
   */
  function byHand(branch) {
    const { allowed, why } = resolvable(branch, participants)
    return html`<p class="buttons">${allowed ? record(branch) : nothing}
      <span class="hint">${allowed ? `Only if ${branch.participant} ${isStep(branch) ? 'can never complete this step' : 'will never come back'}: otherwise it completes ${isStep(branch) ? 'step' : 'branch'} ${nameOf(branch)} itself.` : why}</span></p>`
  }

  /** "Nothing to do" would contradict a warning about open or omitted branches, or about the calls. */
  function matters() {
    const diagnosis = explain(shown, now())
    const miscount = explainMiscount(shown)
    return html`${miscount ? matter('Wrong number of calls', miscount) : nothing}
      ${unlisted.length ? matter('Omitted branches', explainUnlisted(unlisted)) : nothing}
      ${diagnosis.tone === 'calm' && (miscount || open.length + unlisted.length) ? nothing : matter('Diagnosis', diagnosis)}`
  }

  function matter(title, { tone, headline, meaning, next: step, act }) {
    return html`
      <section class="matter ${tone}" aria-label=${title}>
        ${icon(TONES[tone])}
        <div>
          <h2>${headline}</h2>
          ${meaning ? html`<p>${meaning}</p>` : nothing}
          <p><strong>Next:</strong> ${step}</p>
          ${act ? html`<p class="buttons">${retryButton([id], 'Retry now', 'primary')}
            ${shown.branches.filter(branch => branch.state === 'hazard').map(record)}</p>${onlyOperators('To retry, or to record what you found,')}` : nothing}
        </div>
      </section>`
  }

  async function poll() {
    try {
      shown = await api.transaction(id, (await viewer())?.history)
      problem = null
      if (shown.branches.some(isOpen)) {
        participants = await api.participants().catch(() => participants)
      }
    } catch (failed) {
      problem = failed
    }
    const mayBeOpen = problem ? problem.slug === 'transaction-unknown' : shown.status === 'active'
    open = mayBeOpen ? (await api.undecided().catch(() => open)).filter(one => one.transaction === id) : []
    unlisted = shown?.decision === 'commit' ? await api.unlisted(id).catch(() => unlisted) : []
    paint()
  }

  const errors = () => shown.branches.filter(branch => branch.lastError)

  /** Returns undefined if the URL template needs a trace id and the transaction has none. */
  const traceUrl = () => {
    const url = live.viewer?.traceUrl
    return url?.includes('{trace}') && !shown?.trace ? undefined
      : url?.replaceAll('{transaction}', id).replaceAll('{trace}', shown?.trace)
  }

  return {
    title: () => shown?.name ?? 'Transaction',
    poll,
    /** Polls rarely once the branches that a commit omitted have had time to inquire. */
    get every() { return Date.parse(shown?.completedAt) + 60_000 < now() ? 60_000 : 2_000 },
    view: () => html`
      <p class="path"><a href="/console/transactions">Transactions</a></p>
      <h1>${shown?.name ?? 'Transaction'} ${shown ? html`${label(shown)} ${status(shown)}` : nothing}</h1>
      <p class="id"><code>${id}</code> <button class="link" @click=${() => copy(id)}>Copy</button>
        ${traceUrl() ? html`<a href=${traceUrl()} target="_blank" rel="noreferrer">Trace</a>` : nothing}</p>
      ${open.length ? undecided({ transactions: 1, items: open }) : problem ? failure(problem.slug === 'transaction-unknown' ? NO_RECORD : problem, shown) : nothing}
      ${shown ? details() : problem ? nothing : loading()}`,
  }

  function details() {
    return html`
      ${shown.fromHistory ? html`<p class="muted">From the history.</p>` : nothing}
      ${shown.summary ? html`<p class="muted">It completed a while ago: only a summary is kept, without most of its timeline.</p>` : nothing}
      ${shown.reason ? html`<p class="reason"><strong>Reason:</strong> ${causeOf(shown)}</p>` : nothing}
      ${matters()}
      ${shown.status === 'active' && !open.length ? forOperators(html`<p class="buttons">${abortButton(shown)}</p>`) : nothing}
      <dl class="facts">
        ${fact('Initiator', shown.initiator)}
        ${fact('Aborted by', shown.abortedBy)}
        ${fact('Had work at', shown.participants?.join(', '))}
        ${fact('Created', at(shown.createdAt))}
        ${shown.suspendedAt ? fact('Suspended', at(shown.suspendedAt)) : fact(shown.turn?.state === 'cancelling' ? 'Turn failed' : 'Running since', shown.turn && at(shown.turn.since))}
        ${fact('Decided', shown.decidedAt && html`to ${shown.decision}, ${at(shown.decidedAt)}`)}
        ${fact('Ended', shown.completedAt && at(shown.completedAt))}
        ${fact('Took', shown.completedAt ? duration(Date.parse(shown.completedAt) - Date.parse(shown.createdAt)) : html`${since(shown.createdAt)} so far`)}
        ${fact('Calls', calls(shown))}
        ${fact('Deadline', !shown.decision && shown.deadline && due(shown.deadline))}
      </dl>
      ${shown.saga || shown.branches.some(isStep) ? steps() : nothing}
      ${branches()}
      ${forOperators(shown.branches.filter(branch => isOwing(shown, branch) && !branch.waitsFor && branch.state !== 'hazard').map(byHand))}
      ${errors().map(branch => html`<p class="evidence"><span class="muted">Last error of ${branch.participant}, ${isStep(branch) ? 'step' : 'branch'} ${nameOf(branch)}</span> <samp>${branch.lastError}</samp></p>`)}
      <h2>Timeline</h2>
      ${shown.summary ? nothing : timeline(shown, now())}
      <details ?open=${Boolean(shown.summary)}>
        <summary>The same as text</summary>
        ${table('Events', [
          { title: 'Time', cell: event => html`<time datetime=${event.at} title=${event.at}>${local(event.at)}<span class="muted">.${event.at.slice(20, 23)}</span></time>` },
          { title: 'Event', cell: event => eventInWords(event.event) },
          { title: 'Detail', kind: 'reason', cell: event => detailOf(event, shown) },
        ], shown.timeline, (event, row) => row)}
      </details>`
  }
}
