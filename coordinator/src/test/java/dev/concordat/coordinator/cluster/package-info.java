/** Tests of how a node announces itself to the cluster. */
@NullMarked
package dev.concordat.coordinator.cluster;

import org.jspecify.annotations.NullMarked;
