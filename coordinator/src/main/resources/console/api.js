/** Client for this node's public API. The token is never stored in a cookie, so other sites cannot use it. */

const KEY = 'concordat.token'

export const token = () => sessionStorage.getItem(KEY)
export const forgetToken = () => sessionStorage.removeItem(KEY)
export const keepToken = value => sessionStorage.setItem(KEY, value)

/** An error response (RFC 9457), or the absence of a response, which has the status 0. */
export class Problem extends Error {
  /** @param page this node's page that explains the problem, if there is one */
  constructor(status, slug, title, detail, page) {
    super(detail || title)
    Object.assign(this, { status, slug, title, page })
  }
}

export const headers = () => (token() ? { Authorization: `Bearer ${token()}` } : {})

export async function problemOf(response) {
  const body = await response.json().catch(() => ({}))
  const type = String(body.type ?? '')
  const slug = type.split(/[:/#]/).pop()
  return new Problem(response.status, slug, body.title ?? `Status ${response.status}`, body.detail ?? '', type.startsWith('/concordat/problems/') ? type : undefined)
}

let tokenRejected = () => {}

/** Sets the callback for a request whose token is missing, or no longer valid. */
export const onTokenRejected = callback => { tokenRejected = callback }

const READ_TIMEOUT = 20_000
/** Longer than a change of the members may take. */
const WRITE_TIMEOUT = 40_000

const noResponse = method => new Problem(0, 'no-answer', 'No response', method === 'GET'
  ? 'This node did not respond.'
  : 'This node did not respond, so the result is unknown. The request is not sent again: check the current state before you repeat it.')

/**
 * Sends a request once. Every failure is a `Problem`.
 * @param read receives the response, and a function that lifts the timeout for a long body
 */
async function call(method, path, body, read = response => response.json()) {
  const sent = token()
  const stop = new AbortController()
  const timer = setTimeout(() => stop.abort(), method === 'GET' ? READ_TIMEOUT : WRITE_TIMEOUT)
  const init = { method, headers: headers(), cache: 'no-store', signal: stop.signal }
  if (method !== 'GET') {
    // Without tokens, only this header distinguishes an operator from an application.
    init.headers['Concordat-Operator'] = 'true'
  }
  if (body !== undefined) {
    init.headers['Content-Type'] = 'application/json'
    init.body = JSON.stringify(body)
  }
  try {
    const response = await fetch(path, init)
    if (response.ok) {
      return await read(response, () => clearTimeout(timer))
    }
    if (response.status === 401 && sent === token()) {
      tokenRejected()
    }
    throw await problemOf(response)
  } catch (failed) {
    throw failed instanceof Problem ? failed : noResponse(method)
  } finally {
    clearTimeout(timer)
  }
}

/** Appends the non-empty parameters to a path. */
export function query(path, parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== null && value !== '')
  return given.length ? `${path}?${new URLSearchParams(given)}` : path
}

export const get = path => call('GET', path)
export const post = (path, body) => call('POST', path, body)

/** Downloads a file that requires the token, which a plain link could not send. Only a complete file is saved. */
export const download = path => call('GET', path, undefined, async (response, liftTimeout) => {
  liftTimeout()
  const name = /filename="?([^";]+)/.exec(response.headers.get('Content-Disposition') ?? '')?.[1] ?? 'download'
  const address = URL.createObjectURL(await response.blob())
  Object.assign(document.createElement('a'), { href: address, download: name }).click()
  setTimeout(() => URL.revokeObjectURL(address), 60_000)
  return name
})

const at = id => `/v1/transactions/${encodeURIComponent(id)}`

export const transactions = filter => get(query('/v1/transactions', filter))

/** Lists the newest transactions whose decision is to abort, as one page for each of their two states. */
export const aborts = filter => Promise.all(['aborting', 'aborted'].map(status => transactions({ ...filter, status })))

export const runningSagas = async () => (await get('/v1/sagas')).items
export const participants = async () => (await get('/v1/participants')).participants
export const locks = after => get(query('/v1/locks', { after }))
export const deadlocks = async () => (await get('/v1/deadlocks')).items
export const actions = async limit => (await get(query('/v1/actions', { limit }))).items
export const cluster = () => get('/v1/cluster')
export const undecided = async () => (await get('/v1/undecided')).items
export const unlisted = async id => (await get(`${at(id)}/unlisted`)).items
export const abort = (id, reason) => post(`${at(id)}/abort`, { reason: reason || 'from the console' })
export const retry = id => post(`${at(id)}/retry`)
export const resolve = (id, branch, outcome, reason) =>
  post(`${at(id)}/branches/${encodeURIComponent(branch)}/resolve`, { outcome, reason })
const member = (node, reason) => query(`/v1/cluster/members/${encodeURIComponent(node)}`, { reason })

export const handOver = (node, reason) => post(query('/v1/cluster/leader', { reason }), { node })
export const removeMember = (node, reason) => call('DELETE', member(node, reason))
export const seatMember = (node, reason, seat) => call('PUT', member(node, reason), seat)

/** Lists finished transactions. */
export const history = filter => get(query('/v1/history', filter))

/** Loads a transaction, from the history if the coordinators have forgotten it or keep only a summary. */
export async function transaction(id, hasHistory) {
  const written = async () => {
    const old = hasHistory ? await get(`/v1/history/${encodeURIComponent(id)}`).catch(() => null) : null
    return old && { ...old, fromHistory: true }
  }
  let known
  try {
    known = await get(at(id))
  } catch (problem) {
    const old = [404, 410].includes(problem.status) && await written()
    if (old) {
      return old
    }
    throw problem
  }
  if (known.saga && known.status === 'active' && !known.suspendedAt) {
    return { ...known, turn: await get(`/v1/sagas/${encodeURIComponent(id)}`).catch(() => undefined) }
  }
  return (known.summary && await written()) || known
}
