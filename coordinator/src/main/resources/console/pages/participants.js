/** The participants page: each service's running instances, whether calls reach it, and its outstanding deliveries. */

import * as api from '../api.js'
import { html, nothing } from '../lit.js'
import { live } from '../live.js'
import { count, plural, since } from '../format.js'
import { empty, failure, loading, state, table } from '../ui.js'

const instance = one => html`
  <li>${state(one.up ? 'up' : 'down')} <code>${one.instance}</code> <span class="muted">${one.channel ? 'polls for its orders' : html`<code>${one.url}</code>`}${one.up ? nothing : html`, last seen ${since(one.expiresAt)} ago`}</span></li>`

function owed(one) {
  const debt = live.stuck?.debtors.find(debtor => debtor.participant === one.participant)
  return debt
    ? html`<a href="/console/in-doubt">${plural(debt.branches, 'branch', 'branches')}</a> for ${since(debt.since)}`
    : html`<span class="muted">${live.stuck ? 'nothing' : '–'}</span>`
}

const COLUMNS = [
  { title: 'Participant', cell: one => html`<strong>${one.participant}</strong>` },
  { title: 'Instances', cell: one => (one.instances.length ? html`<ul class="plainlist">${one.instances.map(instance)}</ul>` : state('down', 'none is registered')) },
  { title: 'Calls', cell: one => state(one.circuit) },
  { title: 'Prepared', kind: 'number', cell: one => count(one.inDoubt) },
  { title: 'Stuck', cell: owed },
]

export default ({ paint }) => {
  let participants = null
  let problem = null
  return {
    title: () => 'Participants',
    async poll() {
      try {
        participants = await api.participants()
        problem = null
      } catch (failed) {
        problem = failed
      }
      paint()
    },
    view: () => html`
      <h1>Participants</h1>
      <p class="lead">The services whose databases participate in transactions. An instance registers when it starts and renews that
        every few seconds.</p>
      ${problem ? failure(problem, participants) : nothing}
      ${participants === null ? (problem ? nothing : loading()) : participants.length ? table('Participants', COLUMNS, participants, one => one.participant) : nothing}
      ${participants?.length === 0 ? empty('No participant yet', 'A service appears here as soon as it starts with the starter and this cluster’s address.') : nothing}`,
  }
}
