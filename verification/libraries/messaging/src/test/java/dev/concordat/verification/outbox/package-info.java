/** Tests of transactional messages against real brokers and databases. */
@NullMarked
package dev.concordat.verification.outbox;

import org.jspecify.annotations.NullMarked;
