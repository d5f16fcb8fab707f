/** Draws a transaction's timeline, with one lane for the decision and one for each branch. */

import { html, svg, nothing } from './lit.js'
import { duration } from './format.js'

const RIGHT = 34
const TOP = 38

/** On a phone, the names are placed above their lanes. */
const WIDE = { width: 900, left: 150, lane: 34, above: false }
const NARROW = { width: 360, left: 24, lane: 46, above: true }
const SMALL = matchMedia('(max-width: 46rem)')

const WORDS = {
  begun: 'begun',
  'branch-enlisted': 'joined',
  'branch-voted': 'voted',
  'call-reported': 'call reported',
  'turn-cancelled': 'turn cancelled',
  'commit-decided': 'decided to commit',
  'abort-decided': 'decided to abort',
  'branch-acknowledged': 'done',
  'branch-hazard': 'needs an operator',
  'retry-requested': 'retried by an operator',
  'branch-resolved': 'resolved by an operator',
  completed: 'completed',
}

export const eventInWords = event => WORDS[event] ?? event

/** The detail of a branch event starts with the branch id. */
const branchOf = event => (event.event.startsWith('branch-') ? event.detail?.split(/[ :]/)[0] : undefined)

/** Returns an event's detail, with a step's name in place of its id. */
export function detailOf(event, transaction) {
  const detail = event.detail?.replace(/^requested: (?=requested: )/, '') ?? ''
  const step = transaction.branches.find(branch => branch.name && branch.branch === branchOf(event))
  return step ? step.name + detail.slice(step.branch.length) : detail
}

/**
 * Positions instants so that each gap grows with the logarithm of its length, which fits milliseconds and hours in one
 * chart.
 * @returns a function from an instant to a coordinate
 */
export function scale(instants, width) {
  const sorted = [...new Set(instants)].sort((a, b) => a - b)
  const places = new Map([[sorted[0], 0]])
  let total = 0
  for (let at = 1; at < sorted.length; at++) {
    total += 1 + Math.log10(1 + sorted[at] - sorted[at - 1])
    places.set(sorted[at], total)
  }
  return instant => (total === 0 ? 0 : places.get(instant) / total * width)
}

const MARKS = {
  'branch-hazard': x => svg`<path class="mark bad" d="M${x} -7l8 14h-16z"/>`,
  'branch-resolved': x => svg`<rect class="mark" x=${x - 6} y="-6" width="12" height="12" rx="2"/>`,
  'commit-decided': x => svg`<path class="mark" d="M${x} -8l8 8-8 8-8-8z"/>`,
  'abort-decided': x => svg`<path class="mark" d="M${x} -8l8 8-8 8-8-8z"/>`,
}

const mark = (event, x) => svg`<g><title>${eventInWords(event.event)}${event.detail ? `: ${event.detail}` : ''} · ${event.at}</title>
  ${(MARKS[event.event] ?? (place => svg`<circle class="mark" cx=${place} cy="0" r="5"/>`))(x)}</g>`

const SHORT = { 'commit-decided': 'decided', 'abort-decided': 'decided', 'branch-hazard': 'hazard', 'branch-resolved': 'resolved', 'retry-requested': 'retried' }
const FIRST = ['begun', 'commit-decided', 'abort-decided', 'branch-hazard', 'branch-resolved', 'completed']
const ROOM = 76

/** Returns the time labels, most important first, and omits those that would overlap. */
function ticks(events, x, end, left) {
  const start = Date.parse(events[0].at)
  const rank = event => (FIRST.indexOf(event.event) + FIRST.length + 1) % (FIRST.length + 1)
  const taken = end === null ? [] : [end]
  return [...events].sort((a, b) => rank(a) - rank(b)).filter(event => {
    const place = x(Date.parse(event.at))
    return taken.every(other => Math.abs(other - place) >= ROOM) && taken.push(place)
  }).map(event => {
    const place = left + x(Date.parse(event.at))
    const later = Date.parse(event.at) - start
    return svg`<text class="tick" x=${place} y="14" text-anchor="middle">${SHORT[event.event] ?? eventInWords(event.event)}</text>
      <text class="tick" x=${place} y="27" text-anchor="middle">${later ? `+${duration(later)}` : '0'}</text>`
  })
}

const short = text => (text.length > 20 ? `${text.slice(0, 19)}…` : text)

const name = (title, detail, above) => (above
  ? svg`<text class="lane" x="0" y="-13">${short(title)} <tspan class="sublane">${detail}</tspan></text>`
  : svg`<text class="lane" x="0" y=${detail ? -2 : 4}>${short(title)}</text>
      ${detail ? svg`<text class="sublane" x="0" y="12">${short(detail)}</text>` : nothing}`)

function lane(title, detail, events, { from, to, open }, x, row, { left, lane: height, above }) {
  return svg`
    <g transform="translate(0 ${TOP + height * row + height / (above ? 1.4 : 2)})">
      ${name(title, detail, above)}
      <path class=${open ? 'span open' : 'span'} d="M${left + x(from)} 0H${left + x(to)}"/>
      ${events.map(event => mark(event, left + x(Date.parse(event.at))))}
    </g>`
}

/** @param now the current time by the node's clock; open lanes extend to it */
export function timeline(transaction, now) {
  const events = transaction.timeline
  if (!events.length) {
    return nothing
  }
  const first = Date.parse(events[0].at)
  const ended = transaction.completedAt
  const last = Math.max(ended ? Date.parse(ended) : now, Date.parse(events.at(-1).at))
  const form = SMALL.matches ? NARROW : WIDE
  const { width, left } = form
  const x = scale([...events.map(event => Date.parse(event.at)), last], width - left - RIGHT)
  const whole = events.filter(event => branchOf(event) === undefined)
  const decided = events.find(event => event.event.endsWith('-decided'))
  const height = TOP + form.lane * (transaction.branches.length + 1) + 6
  return html`
    <div class="scroll" tabindex="0" role="group" aria-label="Timeline; the same as text in the table of events">
      <svg class="timeline" viewBox="0 0 ${width} ${height}" aria-hidden="true">
        ${ticks(events, x, ended ? null : x(last), left)}
        ${ended ? nothing : svg`<text class="tick" x=${width - RIGHT} y="14" text-anchor="middle">now</text>`}
        ${decided ? svg`<path class="decision" d="M${left + x(Date.parse(decided.at))} 32V${height - 8}"/>` : nothing}
        ${lane('Transaction', '', whole, { from: first, to: last, open: !ended }, x, 0, form)}
        ${transaction.branches.map((branch, row) => {
          const own = events.filter(event => branchOf(event) === branch.branch)
          const start = own.length ? Math.min(first, Date.parse(own[0].at)) : first
          const end = branch.acknowledgedAt ? Date.parse(branch.acknowledgedAt) : undefined
          const known = end !== undefined && events.some(event => Date.parse(event.at) === end) ? end : undefined
          return lane(branch.participant, branch.name ?? `branch ${branch.branch}`, own, { from: start, to: known ?? last, open: known === undefined && !ended }, x, row + 1, form)
        })}
      </svg>
    </div>`
}
