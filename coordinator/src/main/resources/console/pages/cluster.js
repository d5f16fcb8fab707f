/** The cluster page: the leader, each node's log position, and the operator actions on nodes. */

import * as api from '../api.js'
import { html, nothing } from '../lit.js'
import { live } from '../live.js'
import { count } from '../format.js'
import { failure, forOperators, loading, onlyOperators, table, toast } from '../ui.js'
import { add, handOver, remove } from '../members.js'
import { deeds } from '../deeds.js'
import { NODE_COLUMNS, toleranceInWords } from '../health.js'

async function backup() {
  try {
    toast(`The backup is downloaded: ${await api.download('/v1/cluster/backup')}`)
  } catch (problem) {
    toast(`No backup was saved. ${problem.message}`, 'bad')
  }
}

/** Links to the leader's console for the data that only the leader has. */
function elsewhere(cluster) {
  const leader = cluster.members.find(member => member.node === cluster.leader && member.up)
  return !leader || leader.node === cluster.node ? nothing : html`
    <p class="muted">Only the leader knows the log positions of the other nodes: see ${leader.url
      ? html`<a href="${leader.url}/console/cluster" rel="noreferrer">the console of ${leader.node}</a>` : leader.node}.</p>`
}

export default ({ paint }) => {
  let cluster = null
  let problem = null
  const done = deeds(paint)

  async function poll() {
    done.refresh()
    try {
      cluster = await api.cluster()
      problem = null
    } catch (failed) {
      problem = failed
    }
    paint()
  }

  /** Refreshes the page immediately after a successful action. */
  const then = step => async () => (await step()) && poll()

  const button = (text, step) => forOperators(html`<button @click=${step}>${text}</button>`)

  /** Only a leader with a majority changes the cluster. */
  const canChange = () => cluster.leader && cluster.failureTolerance >= 0

  const columns = () => [
    ...NODE_COLUMNS,
    { title: 'Log', kind: 'number', cell: behind },
    { title: 'Address', kind: 'address', cell: node => (node.url && node.up && node.node !== cluster.node ? html`<a href="${node.url}/console/cluster" rel="noreferrer">${node.url}</a>` : node.url ?? '–') },
    ...(cluster.members.length > 1 && canChange() && live.viewer?.operator ? [{ title: 'Steps', kind: 'steps', cell: node => html`
      ${node.role === 'follower' && node.up ? button('Make leader …', then(() => handOver(node.node))) : nothing}
      ${button('Remove …', then(() => remove(node.node)))}` }] : []),
  ]

  /** Renders a node's log position. The leader knows every node's position; the others know only their own. */
  function behind(node) {
    const index = node.node === cluster.node ? cluster.log.lastIndex : node.matchIndex
    if (index === undefined || !node.up) {
      return html`<span class="muted">–</span>`
    }
    const missing = Math.max(0, cluster.log.lastIndex - index)
    return html`${count(index)} <span class="muted">${missing ? `${count(missing)} behind` : 'complete'}</span>`
  }

  const fact = (term, value) => html`<div><dt>${term}</dt><dd>${value}</dd></div>`

  return {
    title: () => 'Cluster',
    poll,
    view: () => html`
      <h1>Cluster</h1>
      <p class="lead">The nodes that take the decisions. As long as more than half of them can talk to each other, nothing stops.
        ${cluster ? html`<strong>${toleranceInWords(cluster.failureTolerance)}</strong>` : nothing}</p>
      ${problem ? failure(problem, cluster) : nothing}
      ${cluster ? html`
        ${table('Nodes', columns(), cluster.members, node => node.node)}
        ${elsewhere(cluster)}
        ${canChange() ? html`<p class="buttons">${button('Add a node …', then(add))}</p>` : html`<p class="hint">Changes of the cluster and backups need a leader.</p>`}
        ${onlyOperators('To change the cluster, or for a backup,')}
        ${done.view()}
        <h2>The log of ${cluster.node}</h2>
        <dl class="facts">
          ${fact('Last entry', count(cluster.log.lastIndex))}
          ${fact('Held by a majority', count(cluster.log.commitIndex))}
          ${fact('Applied', count(cluster.log.appliedIndex))}
          ${fact('In the newest snapshot', cluster.log.snapshotIndex < 0 ? 'no snapshot yet' : `up to ${count(cluster.log.snapshotIndex)}`)}
          ${fact('Term', count(cluster.term))}
        </dl>
        ${canChange() ? forOperators(html`
          <h2>Backup</h2>
          <p>Everything that was decided up to now, in one file. Take one before you change the cluster.</p>
          <p class="buttons">${button('Download a backup', backup)}</p>`) : nothing}` : problem ? nothing : loading()}`,
  }
}
