/** The state of the nodes and of the connection to this one, as every page shows it. */

import { html, nothing } from './lit.js'
import { live } from './live.js'
import { list, plural, since } from './format.js'
import { icon, state } from './ui.js'

/** A reconnect after a dropped stream takes less. */
const TOLERATED_SILENCE = 2_500

const isLost = () => live.state === 'lost' && Date.now() - live.heard > TOLERATED_SILENCE
const hasLeader = ({ leader, down, failureTolerance }) => Boolean(leader) && !down.includes(leader) && failureTolerance >= 0

/** Whether the page's data may be out of date. */
export const isStale = () => isLost() || (live.state === 'live' && !hasLeader(live.pulse))

export const leaderInWords = pulse => (!hasLeader(pulse) ? 'There is no leader.' : pulse.leader === pulse.node ? 'It leads the cluster.' : `${pulse.leader} leads the cluster.`)

export function toleranceInWords(failures) {
  if (failures < 0) {
    return `A majority needs ${plural(-failures, 'more node')}.`
  }
  return failures ? `The cluster survives ${plural(failures, 'more failure')}.` : 'The cluster survives no further failure.'
}

export const NODE_COLUMNS = [
  { title: 'Node', cell: node => html`<strong>${node.node}</strong>` },
  { title: 'State', kind: 'short', cell: node => (node.up ? state('up') : html`${state('down')} <span class="muted">for ${since(node.silentSince)}</span>`) },
  { title: 'Role', cell: node => (node.up || node.role === 'standby' ? state(node.role) : state('voter')) },
]

const notice = (tone, headline, text) => html`
  <div class="callout ${tone}">${icon('triangle')}<div><strong>${headline}</strong><p>${text}</p></div></div>`

function connection() {
  const shown = live.pulse ? html`What you see is as it was ${since(live.pulse.at)} ago.` : nothing
  return notice('alarm', live.problem ? 'This node sends no live data.' : 'This node does not respond.',
    html`${live.problem?.message} ${shown} The page keeps trying to reconnect; you can also open the console of another node.`)
}

function nodes(pulse) {
  const { node, role, down, failureTolerance } = pulse
  if (['joining', 'removed'].includes(role)) {
    return notice('warning', `${node} is not a member of the cluster.`, 'Open the console of a member.')
  }
  const missing = down.length ? `${list(down)} ${down.length === 1 ? 'is' : 'are'} down, or cannot be reached from ${node}.` : ''
  if (!hasLeader(pulse)) {
    return notice('alarm', `${failureTolerance < 0 ? 'The majority is lost.' : 'There is no leader.'} ${missing}`,
      html`${toleranceInWords(failureTolerance)} Without a leader, this node decides nothing, and its figures may be out of date. What is decided stays
        decided. <a href="/concordat/docs/runbook.md#nobody-leads">What to do</a>`)
  }
  return missing ? notice(failureTolerance ? 'warning' : 'alarm', missing,
    html`${toleranceInWords(failureTolerance)} <a href="/concordat/docs/runbook.md#a-node-is-down">What to do</a>`) : nothing
}

export function banner() {
  if (isLost()) {
    return connection()
  }
  if (live.state === 'full') {
    return notice('warning', 'No live figures.', live.problem.message)
  }
  return live.pulse && live.state !== 'locked' ? nodes(live.pulse) : nothing
}
