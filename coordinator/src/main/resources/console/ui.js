/** Small UI components that all pages share. */

import { html, nothing, render, repeat, svg } from './lit.js'
import { isStuck } from './explain.js'
import { live } from './live.js'

const SHAPES = {
  check: svg`<circle cx="8" cy="8" r="7" fill="currentColor"/><path d="M4.6 8.2l2.3 2.4 4.5-5" class="cut"/>`,
  cross: svg`<circle cx="8" cy="8" r="6.2" class="line"/><path d="M5.6 5.6l4.8 4.8M10.4 5.6l-4.8 4.8" class="line"/>`,
  ring: svg`<circle cx="8" cy="8" r="6.2" class="line"/>`,
  half: svg`<circle cx="8" cy="8" r="6.2" class="line"/><path d="M8 1.8a6.2 6.2 0 0 1 0 12.4z" fill="currentColor"/>`,
  triangle: svg`<path d="M8 1.2L15.4 14.4H.6z" fill="currentColor" stroke="currentColor" stroke-linejoin="round"/><path d="M8 5.6v4.2M8 11.6v1" class="cut"/>`,
  hand: svg`<rect x="1.8" y="1.8" width="12.4" height="12.4" rx="2.5" class="line"/><path d="M5 8.2l2.2 2.3L11.2 5.6" class="line"/>`,
  pause: svg`<circle cx="8" cy="8" r="6.2" class="line"/><path d="M6.4 5.6v4.8M9.6 5.6v4.8" class="line"/>`,
  dash: svg`<circle cx="8" cy="8" r="6.2" class="line"/><path d="M5 8h6" class="line"/>`,
}

export const icon = (shape, tone = '') => html`<svg class="icon ${tone}" viewBox="0 0 16 16" width="14" height="14" aria-hidden="true">${SHAPES[shape]}</svg>`

/** Each state has a shape, a word and a colour; any two of them identify it. */
const STATES = {
  active: ['ring', 'info', 'active'],
  suspended: ['pause', 'info', 'suspended'],
  committing: ['half', 'info', 'committing'],
  committed: ['check', 'good', 'committed'],
  aborting: ['half', 'info', 'aborting'],
  aborted: ['cross', 'plain', 'aborted'],
  enlisted: ['ring', 'plain', 'no vote yet'],
  prepared: ['half', 'info', 'prepared'],
  'read-only': ['dash', 'plain', 'nothing to do'],
  hazard: ['triangle', 'bad', 'hazard'],
  'resolved-by-operator': ['hand', 'plain', 'resolved manually'],
  stuck: ['triangle', 'warn', 'stuck'],
  started: ['ring', 'plain', 'started'],
  done: ['check', 'good', 'done'],
  failed: ['cross', 'bad', 'failed'],
  confirming: ['half', 'info', 'confirming'],
  confirmed: ['check', 'good', 'confirmed'],
  cancelling: ['half', 'info', 'cancelling'],
  cancelled: ['cross', 'plain', 'cancelled'],
  unchanged: ['dash', 'plain', 'nothing to do'],
  refused: ['cross', 'bad', 'refused'],
  unknown: ['triangle', 'warn', 'result unknown'],
  up: ['check', 'good', 'up'],
  down: ['cross', 'bad', 'down'],
  leader: ['check', 'good', 'leader'],
  follower: ['ring', 'plain', 'follower'],
  voter: ['ring', 'plain', 'voter'],
  standby: ['dash', 'plain', 'standby'],
  closed: ['check', 'good', 'reachable'],
  open: ['triangle', 'warn', 'unreachable'],
}

export function state(name, word) {
  const [shape, tone, text] = STATES[name] ?? ['ring', 'plain', name]
  return html`<span class="state ${tone}">${icon(shape)}${word ?? text}</span>`
}

/** Renders a transaction's status, and whether it is stuck. */
export const status = transaction =>
  (isStuck(transaction) ? state('stuck', `${transaction.status}, stuck`) : state(transaction.suspendedAt ? 'suspended' : transaction.status))

/**
 * A table that turns into cards on narrow screens. The ARIA roles are explicit, because some browsers drop them when
 * the cells' layout changes.
 * @param columns of `{title, cell(row), kind?}`; kind is a CSS class, such as number
 * @param kind brief for two-line cards without titles
 */
export const table = (label, columns, rows, key, kind = '') => html`
  <table role="table" class=${kind} aria-label=${label}>
    <thead role="rowgroup">
      <tr role="row">${columns.map(column => html`<th role="columnheader" scope="col" class=${column.kind ?? ''}>${column.title}</th>`)}</tr>
    </thead>
    <tbody role="rowgroup">
      ${repeat(rows, key, row => html`
        <tr role="row">${columns.map(column => html`
          <td role="cell" class=${column.kind ?? ''} data-label=${column.title}><div>${column.cell(row)}</div></td>`)}</tr>`)}
    </tbody>
  </table>`

export const transactionLink = (id, name) => html`
  <a class="transaction" href="/console/transactions/${id}">${name ? html`<span class="name">${name}</span>` : nothing}<code>${id}</code></a>`

/** Renders a transaction's business key. */
export const label = ({ label: text }) => (text ? html`<bdi class="label" title="Business key">${text}</bdi>` : nothing)

export const empty = (headline, text) => html`<div class="empty">${icon('check')}<div><strong>${headline}</strong><p>${text}</p></div></div>`

/** @param earlier the data of an earlier request, if the page still shows it */
export const failure = (problem, earlier) => html`
  <div class="callout warning" role="alert">${icon('triangle')}<div><strong>${problem.title ?? 'This did not work'}</strong><p>${problem.message}
    ${earlier ? 'What follows may be out of date.' : nothing}</p>
    ${problem.page ? html`<p><a href=${problem.page}>What this means</a></p>` : nothing}</div></div>`

export const loading = () => html`<p class="muted loading">One moment …</p>`

/** Renders an action only for operators, because the node would reject it for other users. */
export const forOperators = step => (live.viewer?.operator ? step : nothing)

/** Shows other users one hint, in place of the hidden actions, that those need an operator's token. */
export const onlyOperators = what => (live.viewer && !live.viewer.operator ? html`
  <p class="hint">You have read-only access. ${what} you need an operator’s token.</p>` : nothing)

/** Displays the result of an action, and announces it to screen readers. */
export function toast(text, tone = 'good') {
  const place = document.getElementById('toasts')
  const note = document.createElement('div')
  note.className = `toast ${tone}`
  note.textContent = text
  place.append(note)
  setTimeout(() => note.remove(), tone === 'good' ? 8_000 : 20_000)
}

/**
 * Opens a dialog, which can have several steps.
 * @param view (close, repaint) => template; close(answer) closes the dialog
 * @returns the answer, or undefined if the user cancelled
 */
export function ask(view) {
  const dialog = document.createElement('dialog')
  const before = document.activeElement
  document.body.append(dialog)
  return new Promise(resolve => {
    const close = answer => {
      dialog.close()
      dialog.remove()
      before?.isConnected && before.focus()
      resolve(answer)
    }
    const repaint = () => render(view(close, repaint), dialog)
    dialog.addEventListener('cancel', event => { event.preventDefault(); close() })
    repaint()
    dialog.setAttribute('aria-labelledby', 'dialog-title')
    dialog.showModal()
  })
}
