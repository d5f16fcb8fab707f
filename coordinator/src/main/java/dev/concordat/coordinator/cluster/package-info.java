/** The cluster status and administration API for operators. It accesses the log only through the log's interfaces. */
@NullMarked
package dev.concordat.coordinator.cluster;

import org.jspecify.annotations.NullMarked;
