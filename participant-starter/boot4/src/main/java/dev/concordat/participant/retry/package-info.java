/** The predicate for retrying a global transaction. Each starter has its own, because Spring Boot 4 adds a retry API. */
@NullMarked
package dev.concordat.participant.retry;

import org.jspecify.annotations.NullMarked;
