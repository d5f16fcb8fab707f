/** Operator actions on the coordinator nodes. Each action explains its effect before it runs. */

import * as api from './api.js'
import { html, nothing } from './lit.js'
import { confirm } from './confirm.js'

export const handOver = node => confirm(`Make ${node} the leader?`, html`
  <p>New decisions wait while it takes over, normally for less than a second. Nothing is lost, and you can transfer leadership back.</p>`,
`Transfer leadership to ${node}`, async ({ reason }) => {
  await api.handOver(node, reason)
  return `${node} leads now.`
})

export const remove = node => confirm(`Remove ${node} for good?`, html`
  <p>It loses its vote and its copy of the log counts no longer. Its name can never be used again: a node that takes its place
    needs another one.</p>
  <p>Use this for a node whose disk or machine is lost. A restarted node rejoins automatically.</p>`,
`Remove ${node}`, async ({ reason }) => {
  await api.removeMember(node, reason)
  return `${node} is no longer a member. Shut it down if it is still running.`
}, 'danger')

const field = (name, title, example, hint) => html`
  <label class="field">${title}<input name=${name} required placeholder=${example} spellcheck="false" autocomplete="off">
    ${hint ? html`<span class="hint">${hint}</span>` : nothing}</label>`

export const add = () => confirm('Add a node', html`
  <p>Start it first, with a name that was never used and an empty data directory
    (<code>concordat.node-id</code>, <code>concordat.data-dir</code>). It waits until it is added here.</p>
  ${field('node', 'Its name', 'n4')}
  ${field('raftAddress', 'Raft address', '10.0.0.4:8801', 'The value of its concordat.raft.address.')}
  ${field('url', 'Address for clients', 'http://10.0.0.4:8700')}
  <label class="choice"><input type="checkbox" name="standby"><span>Standby: gets the log, has no vote</span></label>`,
'Add it', async ({ node, reason, raftAddress, url, standby }) => {
  await api.seatMember(node, reason, { raftAddress, url, role: standby ? 'standby' : 'voter' })
  return `${node} is a member now.`
})
