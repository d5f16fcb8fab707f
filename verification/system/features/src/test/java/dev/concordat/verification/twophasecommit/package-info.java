/**
 * Tests of two-phase commit with the bookshop, which check that each kind of its work participates in global transactions.
 */
@NullMarked
package dev.concordat.verification.twophasecommit;

import org.jspecify.annotations.NullMarked;
