/** Pure functions that name the cause of an abort, and group aborts by it. */

/** Returns the text of the decision without its reason, which versions up to 0.9 have stored twice. */
export const abortDetail = transaction =>
  transaction.timeline.find(({ event }) => event === 'abort-decided')?.detail?.replace(/^[a-z-]+(: |$)(requested: )?/, '') || undefined

/** Returns what went wrong, in one sentence. Older rows of the history have only the timeline. */
export const causeOf = transaction => transaction.reason && (transaction.cause ?? abortDetail(transaction) ?? transaction.reason)

/** Returns the cause that similar aborts share. That of a deadlock lists transaction ids. */
export const sharedCause = transaction => (transaction.reason === 'deadlock' ? 'deadlock' : causeOf(transaction))

/** Groups aborts, which are sorted newest first, by name and cause. Returns the largest groups first. */
export function frequent(aborts, limit) {
  const groups = new Map()
  for (const one of aborts) {
    const key = JSON.stringify([one.name, sharedCause(one)])
    const group = groups.get(key) ?? { key, name: one.name, cause: sharedCause(one), initiators: new Set(), count: 0, latest: one.decidedAt }
    group.count++
    group.initiators.add(one.initiator ?? '–')
    groups.set(key, group)
  }
  return [...groups.values()].sort((a, b) => b.count - a.count).slice(0, limit)
}
