/**
 * The replicated log implementation on Apache Ratis. Only this package uses Ratis. Other packages use {@link
 * dev.concordat.coordinator.log.raft.RatisLog}.
 */
@NullMarked
package dev.concordat.coordinator.log.raft;

import org.jspecify.annotations.NullMarked;
