/** Formats numbers, ages and times for display; the exact instant is always available as a tooltip. */

import { html } from './lit.js'
import { now } from './live.js'

const SECOND = 1_000
const MINUTE = 60 * SECOND
const HOUR = 60 * MINUTE
const DAY = 24 * HOUR

/** A duration in milliseconds, in at most two units. */
export function duration(millis) {
  const ms = Math.max(0, millis)
  if (ms < SECOND) {
    return `${Math.round(ms)} ms`
  }
  if (ms < 10 * SECOND) {
    return `${(ms / SECOND).toFixed(1)} s`
  }
  if (ms < MINUTE) {
    return `${Math.floor(ms / SECOND)} s`
  }
  if (ms < HOUR) {
    return `${Math.floor(ms / MINUTE)} min`
  }
  if (ms < DAY) {
    const minutes = Math.floor((ms % HOUR) / MINUTE)
    return `${Math.floor(ms / HOUR)} h${minutes ? ` ${minutes} min` : ''}`
  }
  const hours = Math.floor((ms % DAY) / HOUR)
  return `${Math.floor(ms / DAY)} d${hours ? ` ${hours} h` : ''}`
}

/** A duration in whole seconds or larger units, because tenths would flicker. */
const whole = ms => duration(Math.floor(ms / SECOND) * SECOND).replace('.0', '')

/** The time since an instant. */
export function age(instant) {
  const ms = now() - Date.parse(instant)
  return ms < SECOND ? 'now' : whole(ms)
}

const TIME = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' })
const DATE = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' })

/** Local time; with the day unless it is today. */
export function local(instant) {
  const then = new Date(instant)
  return (then.toDateString() === new Date(now()).toDateString() ? TIME : DATE).format(then)
}

/** "12 min ago". */
export const ago = instant => {
  const text = age(instant)
  return html`<time datetime=${instant} title=${`${local(instant)} · ${instant}`}>${text === 'now' ? 'just now' : `${text} ago`}</time>`
}

/** "12 min", as in "waits for 12 min". */
export const since = instant =>
  html`<time datetime=${instant} title=${`since ${local(instant)} · ${instant}`}>${age(instant).replace('now', 'a moment')}</time>`

/** "14:03:07", and how long ago that is. */
export const at = instant =>
  html`<time datetime=${instant} title=${instant}>${local(instant)}</time> <span class="muted">${ago(instant)}</span>`

/** Like `at`, for an instant that may be ahead: "14:03:07", and "in 1 min". */
export function due(instant) {
  const ms = Date.parse(instant) - now()
  return ms < SECOND ? at(instant)
    : html`<time datetime=${instant} title=${instant}>${local(instant)}</time> <span class="muted">in ${whole(ms)}</span>`
}

const WHOLE = new Intl.NumberFormat()
export const count = number => WHOLE.format(number)
export const plural = (number, one, many = `${one}s`) => `${count(number)} ${number === 1 ? one : many}`

/** "a", "a and b", "a, b and c". */
export const list = words => (words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`)
