/** The cluster page: the leader, each node's log position, and the operator actions on nodes. */

import * as api from '../api.js'
import { html, nothing } from '../lit.js'
import { live } from '../live.js'
import { count } from '../format.js'
import { failure, forOperators, loading, onlyOperators, state, table, toast } from '../ui.js'
import { add, handOver, remove } from '../members.js'
import { elsewhere, heard } from './overview.js'

async function backup() {
  try {
    toast(`Saved as ${await api.download('/v1/cluster/backup')}`)
  } catch (problem) {
    toast(`No backup: ${problem.message}`, 'bad')
  }
}

export default ({ paint }) => {
  let cluster = null
  let problem = null

  async function poll() {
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

  const columns = () => [
    { title: 'Node', cell: node => html`<strong>${node.node}</strong>` },
    { title: 'Role', cell: node => state(node.role) },
    { title: 'Log', kind: 'number', cell: behind },
    { title: 'Last contact', kind: 'short', cell: node => heard(node, cluster) },
    { title: 'Address', kind: 'address', cell: node => (node.url && node.node !== cluster.node ? html`<a href="${node.url}/console/cluster" rel="noreferrer">${node.url}</a>` : node.url ?? '–') },
    ...(cluster.members.length > 1 && live.viewer?.operator ? [{ title: 'Steps', kind: 'steps', cell: node => html`
      ${node.role === 'follower' ? button('Make leader …', then(() => handOver(node.node))) : nothing}
      ${button('Remove …', then(() => remove(node.node)))}` }] : []),
  ]

  /** Renders a node's log position. The leader knows every node's position; the others know only their own. */
  function behind(node) {
    const index = node.node === cluster.node ? cluster.log.lastIndex : node.matchIndex
    if (index === undefined) {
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
      <p class="lead">The nodes that take the decisions. As long as more than half of them can talk to each other, nothing stops.</p>
      ${problem ? failure(problem) : nothing}
      ${cluster ? html`
        ${table('Nodes', columns(), cluster.members, node => node.node)}
        ${elsewhere(cluster)}
        <p class="buttons">${button('Add a node …', then(add))}</p>
        ${onlyOperators('To change the cluster, or for a backup,')}
        <h2>The log of ${cluster.node}</h2>
        <dl class="facts">
          ${fact('Last entry', count(cluster.log.lastIndex))}
          ${fact('Held by a majority', count(cluster.log.commitIndex))}
          ${fact('Applied', count(cluster.log.appliedIndex))}
          ${fact('In the newest snapshot', cluster.log.snapshotIndex < 0 ? 'no snapshot yet' : `up to ${count(cluster.log.snapshotIndex)}`)}
          ${fact('Term', count(cluster.term))}
        </dl>
        ${forOperators(html`
          <h2>Backup</h2>
          <p>Everything that was decided up to now, in one file. Take one before you change the cluster.</p>
          <p class="buttons">${button('Download a backup', backup)}</p>`)}` : problem ? nothing : loading()}`,
  }
}
