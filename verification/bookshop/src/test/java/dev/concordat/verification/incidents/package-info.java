/** Everyday incidents with real processes: what they cost unrelated transactions, and what an operator sees. */
package dev.concordat.verification.incidents;
