/** Everyday incidents and untrusted callers, with real processes: what they cost, and what an operator sees. */
package dev.concordat.verification.incidents;
