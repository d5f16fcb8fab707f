/** Tests of how gaps between commits are measured. */
@NullMarked
package dev.concordat.verification.chaos.failover;

import org.jspecify.annotations.NullMarked;
