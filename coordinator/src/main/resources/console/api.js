/** Client for this node's public API. The token is never stored in a cookie, so other sites cannot use it. */

const KEY = 'concordat.token'

export const token = () => sessionStorage.getItem(KEY)
export const forgetToken = () => sessionStorage.removeItem(KEY)
export const keepToken = value => sessionStorage.setItem(KEY, value)

/** An error response (RFC 9457), or the absence of a response. */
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

async function call(method, path, body) {
  const init = { method, headers: headers(), cache: 'no-store', signal: AbortSignal.timeout(20_000) }
  if (body !== undefined) {
    init.headers['Content-Type'] = 'application/json'
    init.body = JSON.stringify(body)
  }
  let response
  try {
    response = await fetch(path, init)
  } catch {
    throw new Problem(0, 'no-answer', 'No answer', 'This node does not respond. The request is retried automatically.')
  }
  if (!response.ok) {
    throw await problemOf(response)
  }
  return response
}

/** Appends the non-empty parameters to a path. */
export function query(path, parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== null && value !== '')
  return given.length ? `${path}?${new URLSearchParams(given)}` : path
}

export const get = async path => (await call('GET', path)).json()
export const post = async (path, body) => (await call('POST', path, body)).json()

/** Downloads a file that requires the token, which a plain link could not send. */
export async function download(path) {
  const response = await call('GET', path)
  const name = /filename="?([^";]+)/.exec(response.headers.get('Content-Disposition') ?? '')?.[1] ?? 'download'
  const address = URL.createObjectURL(await response.blob())
  Object.assign(document.createElement('a'), { href: address, download: name }).click()
  setTimeout(() => URL.revokeObjectURL(address), 60_000)
  return name
}

const at = id => `/v1/transactions/${encodeURIComponent(id)}`

export const transactions = filter => get(query('/v1/transactions', filter))

/** Lists the newest transactions whose decision is to abort, as one page for each of their two states. */
export const aborts = filter => Promise.all(['aborting', 'aborted'].map(status => transactions({ ...filter, status })))

export const runningSagas = async () => (await get('/v1/sagas')).items
export const participants = async () => (await get('/v1/participants')).participants
export const locks = after => get(query('/v1/locks', { after }))
export const deadlocks = async () => (await get('/v1/deadlocks')).items
export const cluster = () => get('/v1/cluster')
export const undecided = async () => (await get('/v1/undecided')).items
export const unlisted = async id => (await get(`${at(id)}/unlisted`)).items
export const abort = id => post(`${at(id)}/abort`, { reason: 'aborted from the console' })
export const retry = id => post(`${at(id)}/retry`)
export const resolve = (id, branch, outcome, reason) =>
  post(`${at(id)}/branches/${encodeURIComponent(branch)}/resolve`, { outcome, reason })
const member = (node, reason) => query(`/v1/cluster/members/${encodeURIComponent(node)}`, { reason })

export const handOver = (node, reason) => post(query('/v1/cluster/leader', { reason }), { node })
export const removeMember = async (node, reason) => { await call('DELETE', member(node, reason)) }
export const seatMember = async (node, reason, seat) => { await call('PUT', member(node, reason), seat) }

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
  if (known.saga && known.status === 'active') {
    return { ...known, turn: await get(`/v1/sagas/${encodeURIComponent(id)}`).catch(() => undefined) }
  }
  return (known.summary && await written()) || known
}
