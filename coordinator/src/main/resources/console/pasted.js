/** Pure functions that clean up text which was pasted from a log, a ticket or a chat. */

const AROUND = /^[\s"'`‘’‚“”„«»\u200b]+|[\s"'`‘’‚“”„«»\u200b]+$/g
const ID = /(?<![0-9a-z])[0-7][0-9a-hjkmnp-tv-z]{25}(?![0-9a-z])/i

export const unquoted = text => text.replace(AROUND, '')

/** Returns the transaction id in a text such as `transaction="01K…",`, a header or a URL; undefined if there is none. */
export const idIn = text => ID.exec(text)?.[0].toUpperCase()
