/** Operator actions on the coordinator nodes. Each action explains its effect before it runs. */

import * as api from './api.js'
import { html, nothing } from './lit.js'
import { ask, icon, toast } from './ui.js'

/**
 * A confirmation dialog that runs one action, and stays open if the action is rejected.
 * @param work receives the form's values and returns the message to display
 */
function confirm(title, body, agreement, work, tone = 'primary') {
  let sending = false
  let problem = null
  return ask((close, repaint) => {
    const submit = async event => {
      event.preventDefault()
      const given = Object.fromEntries(new FormData(event.target))
      sending = true
      repaint()
      try {
        toast(await work(given))
        close(true)
      } catch (failed) {
        sending = false
        problem = failed
        repaint()
      }
    }
    return html`<form @submit=${submit}>
      <h2 id="dialog-title">${title}</h2>
      ${body}
      <label class="field">Why <input name="reason" maxlength="200" autocomplete="off">
        <span class="hint">Optional; stored together with your name.</span></label>
      ${problem ? html`<p class="problem" role="alert">${icon('triangle')} ${problem.message}</p>` : nothing}
      <div class="buttons"><button type="button" @click=${() => close(false)}>Cancel</button>
        <button class=${tone} ?disabled=${sending}>${sending ? 'One moment …' : agreement}</button></div>
    </form>`
  })
}

export const handOver = node => confirm(`Make ${node} the leader?`, html`
  <p>New decisions wait for well under a second while it takes over. Nothing is lost, and you can transfer leadership back.</p>`,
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
