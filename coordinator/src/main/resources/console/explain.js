/** Pure functions that explain a transaction's problem in plain words and name the safe next step. */

import { abortDetail } from './aborts.js'
import { list, plural } from './format.js'

const PATIENCE = 5_000

/** Whether a branch prevents a decided transaction from completing. */
export const isOpen = branch => ['enlisted', 'prepared', 'hazard'].includes(branch.state)

/** Whether a branch has yet to execute the decision, or the cancel of a saga's failed turn. */
export const isOwing = (transaction, branch) => isOpen(branch)
  && Boolean(transaction.decision || branch.waitsFor || ['cancelling', 'hazard'].includes(branch.stepState))

const isFailing = (transaction, branch) => isOwing(transaction, branch) && Boolean(branch.state === 'hazard' || branch.lastError)

/** Whether a transaction has a failed delivery, or a hazard that an operator must inspect. */
export const isStuck = transaction => transaction.branches.some(branch => isFailing(transaction, branch))

export const isStep = branch => branch.kind === 'step'

/** The decision as it applies to one branch: even a commit cancels a step that has no vote. Without a decision, only a failed turn's cancel is sent. */
export const orderOf = (transaction, branch) => (!transaction.decision || (isStep(branch) && !branch.vote) ? 'abort' : transaction.decision)

const isToBeCancelled = (transaction, branch) => isStep(branch) && orderOf(transaction, branch) === 'abort'

/** Returns a step's name, or the id of any other branch. */
export const nameOf = branch => branch.name ?? branch.branch

/** Describes why an open step makes no progress; undefined if its state says everything. */
export function holdup(transaction, step) {
  if (!isOwing(transaction, step)) {
    return undefined
  }
  if (step.waitsFor) {
    return `waits for ${transaction.branches.find(other => other.branch === step.waitsFor)?.name ?? `branch ${step.waitsFor}`}`
  }
  return step.lastError && (isToBeCancelled(transaction, step) ? 'cancel failed' : 'confirm failed')
}

const REASONS = {
  'vote-refused': 'a participant refused',
  'participant-unreachable': 'a participant could not be reached for its vote',
  'prepare-timeout': 'a participant gave no usable vote in time',
  'deadline-passed': 'its deadline passed before a commit was requested',
  requested: 'its initiator or an operator requested it',
  'in-doubt-inquiry': 'a participant timed out waiting for the commit',
  'lost-call': 'a call had no usable result',
  deadlock: 'it was chosen as the victim of a deadlock',
}

const START = who => `Start ${who}, or fix its network. It then receives the decision automatically.`

/** Maps the coordinator's delivery errors to an explanation and a remedy. */
const ERRORS = [
  [/^no instance of this participant/, who => `${who} is not running: none of its instances is registered.`, START],
  [/^the instance (is not polling|did not poll|closed its connection)/, who => `${who} has stopped, or cannot reach the coordinators.`, START],
  [/^(no (connection|address)|not called yet)/, who => `${who} cannot be reached.`, START],
  [/^(no answer|no complete answer|the connection broke|the instance sent no results)/, who => `${who} can be reached, but does not respond in time.`,
    who => `See what ${who} is waiting for, often its database. The request is retried automatically.`],
  [/^retry\b.*\b(confirm|cancel) of '.*' failed/, who => `A TCC handler of ${who} keeps failing.`,
    who => `Fix the cause of the error; the log of ${who} has its stack trace. The handler is retried automatically.`],
  [/^retry\b/, who => `${who} is running, but cannot execute the decision yet.`,
    who => `Fix the cause of the error, often the database of ${who}. The request is retried automatically.`],
  [/foreign cluster/i, who => `${who} accepts decisions from another cluster.`,
    who => `Set concordat.cluster-id to the same value in the coordinators and in ${who}, and restart the side that you changed.`],
  [/^status 40[13]/, who => `${who} rejects the coordinator’s credentials.`,
    who => `Set the same token for participants in the coordinators and in ${who}.`],
  [/^its address may not be called/, who => `The address of ${who} is not allowed.`,
    who => `Add the address of ${who} to concordat.participants.allowed-urls.`],
  [/^circuit open/, who => `${who} has failed to respond several times; it is retried every few seconds.`, START],
  [/./, who => `${who} returns an unexpected response.`, who => `Check the log of ${who}. The request is retried automatically.`],
]

const known = error => ERRORS.find(([form]) => form.test(error))

export const errorInWords = (who, error) => (error ? known(error)[1](who) : `${who} has not acknowledged yet.`)
export const cure = (who, error) => (error ? known(error)[2](who) : START(who))

/**
 * Returns whether a branch may be resolved manually, and why.
 * @param participants as /v1/participants lists them; undefined until they are loaded
 */
export function resolvable(branch, participants) {
  if (!isOpen(branch)) {
    return { allowed: false, why: 'It has completed.' }
  }
  if (isStep(branch) && (branch.state === 'hazard' || branch.lastError?.startsWith('retry'))) {
    return { allowed: true, why: `The handler of ${branch.participant} fails.` }
  }
  if (branch.state === 'hazard') {
    return { allowed: true, why: `${branch.participant} cannot prove its outcome.` }
  }
  if (participants === undefined) {
    return { allowed: false, why: 'It is not known yet whether its participant is running.' }
  }
  const up = participants.find(one => one.participant === branch.participant)?.instances.some(one => one.up)
  return up
    ? { allowed: false, why: `${branch.participant} is running and will receive the decision: resolving the branch manually could contradict its database.` }
    : { allowed: true, why: `No instance of ${branch.participant} is running.` }
}

const quiet = (headline, next) => ({ tone: 'calm', headline, next, act: false })

/** The threshold of the alert ConcordatSagaAbandoned. */
const ABANDONED_AFTER = 15 * 60_000

/** Whether the request that runs in a saga has probably died. */
export const isAbandoned = (turn, now) => turn?.state === 'running'
  && (Date.parse(turn.expiresAt) < now || Date.parse(turn.since) + ABANDONED_AFTER < now)

function undecided(transaction, now) {
  if (transaction.deadline && Date.parse(transaction.deadline) + PATIENCE < now) {
    return {
      tone: 'alarm',
      headline: 'Its deadline has passed, but it is still undecided.',
      meaning: 'The leader enforces deadlines, so the cluster currently has no leader.',
      next: 'See under Cluster which nodes are missing, and start them.',
      act: false,
    }
  }
  if (transaction.suspendedAt) {
    return quiet('It is suspended, and waits for a request that resumes it.', 'Nothing to do. If it is not committed before its deadline, it is aborted.')
  }
  if (transaction.turn?.state === 'cancelling') {
    const failing = transaction.branches.find(branch => isFailing(transaction, branch))
    return failing ? {
      tone: 'warning',
      headline: `A turn has failed, and ${failing.participant} has not cancelled its step ${nameOf(failing)}.`,
      meaning: 'The steps of earlier turns stay in effect. The saga cannot be resumed until this turn is undone.',
      next: 'Fix the cause of the error and retry. Or undo the step manually, and record that its change is not there.',
      act: true,
    } : quiet('A turn has failed, and is being undone.', 'Nothing to do. The saga is then suspended, and can be resumed.')
  }
  if (isAbandoned(transaction.turn, now)) {
    return {
      tone: 'warning',
      headline: 'It is not suspended, and its request may have died.',
      meaning: 'Its steps stay in effect until it is resumed or aborted, or its deadline passes.',
      next: 'Check whether the request is still running. If it is not, abort the saga to cancel its steps.',
      act: false,
    }
  }
  return quiet('It is still running and not decided yet.', 'Nothing to do. If it is not committed before its deadline, it is aborted.')
}

/** Returns the operator's resolution of a branch, if the event is one. */
export function recorded({ event, detail }) {
  const [, branch, outcome, who, reason] = (event === 'branch-resolved' && /^(\S+) (committed|aborted) by (.*?): (.*)$/s.exec(detail)) || []
  return branch && { branch, outcome, who, reason }
}

/** Explains the branches that a commit is known to have omitted. */
export function explainUnlisted(unlisted) {
  const names = unlisted.map(({ branch, participant }) => `branch ${branch}${participant ? ` of ${participant}` : ''}`)
  return {
    tone: 'warning',
    headline: `It is committed without ${list(names)}, which ${names.length > 1 ? 'were' : 'was'} rolled back.`,
    meaning: 'A commit contains only the branches that it lists. Unless the call failed or was retried, its write is lost.',
    next: 'If a write is lost, repair the data, and make the initiator list every branch of each Concordat-Branches header.',
    act: false,
  }
}

function committed(transaction) {
  if (transaction.branches.some(branch => isToBeCancelled(transaction, branch))) {
    return 'It is committed. Its steps without a vote are cancelled.'
  }
  return transaction.branches.length ? 'It is committed, with every branch that its commit listed.' : 'It is committed, and its commit listed no branch.'
}

/** Returns both numbers and the possible causes, if a plain REST caller's commit had the wrong number of calls. */
function miscount(transaction) {
  const [, expected, reported, causes] = (transaction.reason === 'vote-refused' && /^call-count: \D+(\d+)\D+(\d+)\. (.*)$/s.exec(abortDetail(transaction))) || []
  return causes && { expected: Number(expected), reported: Number(reported), causes }
}

/** A timeline with this many events records no further calls. */
const FULL_TIMELINE = 128

/** Describes the number of a plain REST caller's calls, if it has any. */
export function calls(transaction) {
  const wrong = miscount(transaction)
  if (wrong) {
    return `${wrong.reported} reported, ${wrong.expected} expected`
  }
  const reported = transaction.timeline.filter(({ event }) => event === 'call-reported').length
  return reported ? `${transaction.timeline.length < FULL_TIMELINE ? '' : 'at least '}${reported} reported` : undefined
}

/** Explains a wrong number of calls, if that has aborted the transaction. */
export function explainMiscount(transaction) {
  const wrong = miscount(transaction)
  return wrong && {
    tone: 'warning',
    headline: `It is aborted, because its commit expected ${plural(wrong.expected, 'call')}, but the services reported ${wrong.reported}.`,
    meaning: `${wrong.causes}. No call that participated is committed.`,
    next: wrong.expected > wrong.reported
      ? 'Find the missing call, and check the data of its service: a second attempt could write twice.'
      : 'Check how the caller counts, and whether a proxy or an HTTP client sends requests twice.',
    act: false,
  }
}

/** Returns why it was aborted. An initiator that requests an abort puts its own reason before the detail. */
function reasonInWords(transaction) {
  if (transaction.abortedBy) {
    return `the operator ${transaction.abortedBy} requested it`
  }
  // A summary lacks the detail that distinguishes these two.
  if (transaction.summary && transaction.reason === 'vote-refused') {
    return 'a branch could not commit, or the number of calls was wrong'
  }
  const own = transaction.reason === 'requested' && /^(deadline-passed|vote-refused|lost-call): /.exec(abortDetail(transaction))?.[1]
  return REASONS[own || transaction.reason] ?? 'an abort was decided'
}

function aborted(transaction) {
  if (transaction.reason === 'deadline-passed' && abortDetail(transaction)?.startsWith('initiator-silent: ')) {
    return quiet('It is aborted, because its initiator stopped sending heartbeats.',
      'None of its branches took effect. Check whether the initiator was killed, paused or cut off from the coordinators. A frozen initiator still holds its own rows.')
  }
  return quiet(`It is aborted, because ${reasonInWords(transaction)}.`, transaction.saga
    ? 'Nothing to do here: its steps are cancelled.'
    : 'Nothing to do here: none of its branches took effect. Writes outside them remain, such as those of a service without the starter. An instance that is frozen or unreachable may still hold its locks.')
}

function ended(transaction) {
  const records = transaction.timeline.map(recorded).filter(Boolean)
  const told = records.map(({ branch, outcome, who, reason }) => `Branch ${branch} was recorded as ${outcome} by ${who}: ${reason}`).join('. ')
  if (records.some(({ branch, outcome }) => (outcome === 'committed') !== (orderOf(transaction, transaction.branches.find(one => one.branch === branch) ?? {}) === 'commit'))) {
    return {
      tone: 'warning',
      headline: `The decision was to ${transaction.decision}, but a branch has the opposite outcome.`,
      meaning: told,
      next: 'Repair the data of that branch manually, unless that has already been done.',
      act: false,
    }
  }
  const ending = transaction.status === 'committed' ? quiet(committed(transaction), 'Nothing to do.') : aborted(transaction)
  return { ...ending, meaning: told }
}

/** Returns the problem in one sentence, its meaning, and the next step. */
export function explain(transaction, now) {
  if (transaction.status === 'active') {
    return undecided(transaction, now)
  }
  const open = transaction.branches.filter(branch => isOpen(branch) && !branch.waitsFor)
  if (!open.length) {
    return ended(transaction)
  }
  const hazards = open.filter(branch => branch.state === 'hazard')
  const stopped = hazards.find(branch => isToBeCancelled(transaction, branch))
  if (stopped) {
    return {
      tone: 'alarm',
      headline: `${stopped.participant} cannot cancel its step${stopped.name ? ` ${stopped.name}` : ''}.`,
      meaning: 'Steps are cancelled last first, so the earlier ones wait. This cancel is not retried automatically.',
      next: 'Fix the cause of the error and retry. Or undo the step manually, and record that its change is not there.',
      act: true,
    }
  }
  const verb = transaction.decision === 'commit' ? 'commit' : 'abort'
  if (hazards.length) {
    const names = [...new Set(hazards.map(branch => branch.participant))]
    const who = list(names)
    return {
      tone: 'alarm',
      headline: `${who} cannot prove that ${names.length > 1 ? 'their parts were' : 'its part was'} committed.`,
      meaning: `The decision is to commit, but at ${who} there is neither the prepared change nor the proof that it was committed. It may have been committed or rolled back manually, or the database was restored to an earlier time or failed over to an asynchronous replica.`,
      next: `Check the data of ${who}. If the proof is available again, retry. If not, record what you found there.`,
      act: true,
    }
  }
  const failing = open.find(branch => branch.lastError)
  // A cancel becomes due only when the previous one has ended.
  const dueSince = open.every(branch => isToBeCancelled(transaction, branch)) ? transaction.timeline.at(-1).at : transaction.decidedAt
  if (!failing && Date.parse(dueSince) + PATIENCE > now) {
    return quiet(`The decision to ${verb} is being delivered to ${list([...new Set(open.map(branch => branch.participant))])}.`, 'Nothing to do.')
  }
  const branch = failing ?? open[0]
  return {
    tone: 'warning',
    headline: errorInWords(branch.participant, branch.lastError),
    meaning: `Nothing is lost: the decision to ${verb} is final. Until ${branch.participant} receives it, ${isStep(branch) ? 'its step stays open' : 'the rows that the transaction changed there stay locked'}.`,
    next: cure(branch.participant, branch.lastError),
    act: true,
  }
}
