/**
 * The live feed of this node. Read by fetch, because EventSource cannot send a token.
 *
 * A browser has six connections to a host for all its pages, and an open feed takes one. So a page that is hidden or in the
 * back/forward cache has no feed, and only the pages shown last keep theirs open. Other visible pages fetch single frames.
 */

import { forgetToken, headers, onTokenRejected, problemOf, token } from './api.js'

const KEPT = 300
/** The silence after which the feed counts as lost. Frames arrive every second. */
const SILENCE = 4_000
const PAUSE = 1_500
/** Number of pages in one browser that keep the feed open. */
const STREAMS = 3
/** Interval at which the other pages fetch single frames. */
const POLL = 3_000

/** The current state, shared by all pages. */
export const live = {
  /** connecting, live, lost, full (the viewer limit is reached) or locked (a token is needed) */
  state: 'connecting',
  /** why the token was rejected; null if none was sent */
  refusal: null,
  /** the node's error response to the last request for the feed, if it sent one */
  problem: null,
  /** when the last frame arrived, by this browser's clock */
  heard: Date.now(),
  viewer: null,
  pulse: null,
  stuck: null,
  past: [],
  /** the node's clock minus the browser's */
  ahead: 0,
}

/** The current time by the node's clock, so that ages are correct even if the browser's clock is wrong. */
export const now = () => Date.now() + live.ahead

let greet
const greeted = new Promise(resolve => { greet = resolve })

/** Returns the current viewer once the node has sent it, or null if the node does not. */
export const viewer = () => greeted.then(() => live.viewer)

let changed = () => {}
let wake = () => {}
let hangUp = () => {}

/** Open while this page is visible; pages announce on it that they are shown. */
let channel = null
const pageId = Math.random()
/** The pages that were shown after this one. */
const newer = new Set()
const streams = () => newer.size < STREAMS

function become(state) {
  if (live.state !== state) {
    live.state = state
    changed()
  }
}

const handlers = {
  viewer: who => { live.viewer = who; greet() },
  past: past => { live.past = past },
  stuck: stuck => { live.stuck = stuck },
  pulse: pulse => {
    live.pulse = pulse
    live.heard = Date.now()
    live.problem = null
    live.ahead = Date.parse(pulse.at) - Date.now()
    if (pulse.second.at !== live.past.at(-1)?.at) {
      live.past = [...live.past, pulse.second].slice(-KEPT)
    }
    become('live')
    changed()
  },
}

function take(event) {
  const name = /^event: (.*)$/m.exec(event)?.[1]
  const data = /^data: (.*)$/m.exec(event)?.[1]
  if (name in handlers && data) {
    handlers[name](JSON.parse(data))
  }
}

/** Returns to the sign-in. */
function lock(refusal) {
  live.refusal = refusal
  forgetToken()
  hangUp()
  become('locked')
}

function lockForInvalidToken() {
  if (live.state !== 'locked') {
    lock(token() ? 'This cluster no longer accepts your token. It was revoked, or has expired.' : null)
  }
}

async function listen() {
  const heard = live.heard
  const stop = new AbortController()
  let deliberate = false
  hangUp = () => { deliberate = true; stop.abort() }
  let watch = setTimeout(() => stop.abort(), SILENCE)
  setTimeout(() => deliberate || greet(), 3_000)
  try {
    const response = await fetch('/console/live', { headers: headers(), cache: 'no-store', signal: stop.signal })
    if (!response.ok) {
      const problem = await problemOf(response)
      if (problem.status === 401) {
        lockForInvalidToken()
      } else if (problem.status === 403) {
        lock(problem.message)
      } else {
        live.problem = problem.slug ? problem : null
        become(problem.slug === 'overloaded' ? 'full' : 'lost')
      }
      return
    }
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader()
    let text = ''
    for (;;) {
      const { value, done } = await reader.read()
      if (done) {
        if (live.heard === heard) {
          become('lost')
        }
        return
      }
      clearTimeout(watch)
      watch = setTimeout(() => stop.abort(), SILENCE)
      const events = (text + value).split('\n\n')
      text = events.pop()
      events.forEach(take)
      if (!streams() && events.some(event => /^event: pulse$/m.test(event))) {
        hangUp()
        return
      }
    }
  } catch {
    if (!deliberate) {
      live.problem = null
      become('lost')
    }
  } finally {
    clearTimeout(watch)
  }
}

function shown() {
  if (!channel && !document.hidden) {
    newer.clear()
    channel = new BroadcastChannel('concordat.live')
    channel.onmessage = message => newer.add(message.data)
    channel.postMessage(pageId)
    wake()
  }
}

function hidden() {
  channel?.close()
  channel = null
  hangUp()
  if (live.state !== 'locked') {
    become('connecting')
  }
}

const pause = () => (!streams() ? POLL : live.state === 'live' ? PAUSE / 10 : PAUSE)

/** Follows the feed while the page is visible, and invokes the callback after each change. */
export async function follow(callback) {
  changed = callback
  onTokenRejected(lockForInvalidToken)
  document.addEventListener('visibilitychange', () => (document.hidden ? hidden() : shown()))
  addEventListener('pagehide', hidden)
  addEventListener('pageshow', shown)
  shown()
  for (;;) {
    if (channel && live.state !== 'locked') {
      await listen()
    }
    await new Promise(resolve => {
      wake = resolve
      // Reconnecting is pointless without a token.
      if (channel && live.state !== 'locked') {
        setTimeout(resolve, pause())
      }
    })
  }
}

/** Reconnects immediately with the current token. */
export function again() {
  live.refusal = null
  become('connecting')
  wake()
}
