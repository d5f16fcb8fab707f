/** The confirmation dialog of an operator action. */

import { html, nothing } from './lit.js'
import { ask, icon, toast } from './ui.js'

/**
 * Runs one action after a confirmation. If the action fails, the dialog stays open and shows why.
 * @param work receives the form's values and returns the message to display
 * @returns whether the action succeeded
 */
export function confirm(title, body, agreement, work, tone = 'primary') {
  let sending = false
  let problem = null
  return ask((close, repaint) => {
    const submit = async event => {
      event.preventDefault()
      const form = event.target
      const given = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, value.trim()]))
      sending = true
      problem = null
      repaint()
      try {
        toast(await work(given))
        close(true)
      } catch (failed) {
        sending = false
        problem = failed
        if (form.isConnected) {
          repaint()
        } else {
          toast(failed.message, 'bad')
        }
      }
    }
    return html`<form @submit=${submit}>
      <h2 id="dialog-title">${title}</h2>
      ${body}
      <label class="field">Why <input name="reason" maxlength="200" autocomplete="off">
        <span class="hint">Optional; recorded with the action.</span></label>
      ${problem ? html`<p class="problem" role="alert">${icon('triangle')} ${problem.message}</p>` : nothing}
      <div class="buttons"><button type="button" @click=${() => close(false)}>${sending || problem ? 'Close' : 'Cancel'}</button>
        <button class=${tone} ?disabled=${sending}>${sending ? 'One moment …' : agreement}</button></div>
    </form>`
  })
}
