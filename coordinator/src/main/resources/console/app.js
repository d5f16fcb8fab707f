/**
 * Routes the URL to a page and renders the parts common to all pages: this node's identity, the stuck count and the
 * connection state.
 */

import * as api from './api.js'
import { html, keyed, nothing, render } from './lit.js'
import { again, follow, live } from './live.js'
import { plural } from './format.js'
import { banner, isStale, leaderInWords } from './health.js'
import signIn from './pages/sign-in.js'
import overview from './pages/overview.js'
import inDoubt from './pages/in-doubt.js'
import transactions from './pages/transactions.js'
import transaction from './pages/transaction.js'
import participants from './pages/participants.js'
import locks from './pages/locks.js'
import cluster from './pages/cluster.js'

/** A page is a function of its URL that returns `{title, view(), poll?(), every?}`. */
const PAGES = [
  [/^\/console\/?$/, overview],
  [/^\/console\/in-doubt$/, inDoubt],
  [/^\/console\/transactions$/, transactions],
  [/^\/console\/transactions\/([^/]+)$/, transaction],
  [/^\/console\/participants$/, participants],
  [/^\/console\/locks$/, locks],
  [/^\/console\/cluster$/, cluster],
]

const main = document.getElementById('main')
const gate = signIn({ paint, signedIn: () => { again(); draw(); toHeading(); poll(page) } })
let page = null
let timer
let painting = false

/** Combines any number of changes into one render. Unchanged elements are kept, including their focus. */
function paint() {
  if (!painting) {
    painting = true
    requestAnimationFrame(() => {
      painting = false
      draw()
    })
  }
}

function draw() {
  const locked = live.state === 'locked'
  const shown = locked ? gate : page
  // A new page gets new elements, because reused inputs would keep what was typed into the previous one.
  render(keyed(shown, shown.view()), main)
  document.body.classList.toggle('stale', isStale())
  render(nodeLine(), document.getElementById('node'))
  render(banner(), document.getElementById('banner'))
  const stuck = live.stuck?.transactions ?? 0
  const badge = document.getElementById('stuck')
  if (badge.hidden !== (stuck === 0)) {
    badge.hidden = stuck === 0
    reveal()
  }
  badge.textContent = stuck > 999 ? '999+' : String(stuck)
  const said = `${plural(stuck, 'transaction')} stuck`
  badge.setAttribute('aria-label', said)
  const news = document.getElementById('news')
  if (live.stuck && news.textContent !== said) {
    news.textContent = said
  }
  if (locked) {
    document.querySelector('dialog')?.dispatchEvent(new Event('cancel'))
  }
  if (locked && !main.contains(document.activeElement)) {
    main.querySelector('input').focus()
  }
  document.title = `${stuck ? `(${badge.textContent}) ` : ''}${shown.title()} · Concordat`
}

function nodeLine() {
  const { pulse, viewer } = live
  if (!pulse || live.state === 'locked') {
    return nothing
  }
  return html`
    <p><span class="dot ${live.state}"></span><span class="how">${live.state === 'live' ? 'Live from' : 'Last seen:'}</span> <strong>${pulse.node}</strong></p>
    <p class="muted">${live.state === 'live' ? leaderInWords(pulse) : nothing}</p>
    <p><a href="/concordat/docs/runbook.md">Runbook</a></p>
    ${api.token() ? html`<p><span class="who">${viewer?.name ?? nothing}</span> <button class="link" @click=${signOut}>Sign out</button></p>` : nothing}`
}

function signOut() {
  api.forgetToken()
  location.reload()
}

/** Moves the focus to the heading, so that screen reader and keyboard users start a new page at its top. */
function toHeading() {
  const heading = main.querySelector('h1')
  heading.tabIndex = -1
  heading.focus({ preventScroll: true })
}

/** Scrolls the current link into view, because on a phone the navigation is wider than the screen. */
function reveal() {
  const here = document.querySelector('nav a[aria-current]')
  if (here) {
    here.closest('nav').scrollLeft = here.offsetLeft - 60
  }
}

function show(focus) {
  const [pattern, make] = PAGES.find(([form]) => form.test(location.pathname)) ?? PAGES[0]
  const argument = pattern.exec(location.pathname)?.[1]
  clearTimeout(timer)
  page = make({ paint, go, argument: argument && decodeURIComponent(argument), query: new URLSearchParams(location.search) })
  for (const link of document.querySelectorAll('nav a')) {
    const here = link.pathname === '/console' ? location.pathname.replace(/\/$/, '') === '/console' : location.pathname.startsWith(link.pathname)
    if (here) {
      link.setAttribute('aria-current', 'page')
    } else {
      link.removeAttribute('aria-current')
    }
  }
  reveal()
  draw()
  if (focus) {
    scrollTo(0, 0)
    toHeading()
  }
  poll(page)
}

/** Polls for pages that need more data than the live feed provides, except in a hidden tab. */
async function poll(polled) {
  if (polled.poll && !document.hidden && live.state !== 'locked') {
    await polled.poll()
    paint()
  }
  if (polled === page) {
    clearTimeout(timer)
    timer = setTimeout(() => poll(polled), polled.every ?? 2_000)
  }
}

function go(address) {
  history.pushState(null, '', address)
  show(true)
}

document.addEventListener('click', event => {
  const link = event.target.closest?.('a[href^="/console"]')
  const plain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey
  if (link && plain && !link.hasAttribute('download')) {
    event.preventDefault()
    go(link.getAttribute('href'))
  }
})
addEventListener('popstate', () => show(true))
document.addEventListener('visibilitychange', () => document.hidden || poll(page))

main.replaceChildren()
show(false)
follow(paint)
// Ages and the warning about a silent node depend on the time alone.
setInterval(paint, 1_000)
