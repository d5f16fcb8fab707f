/** Registers this node in ZooKeeper, etcd or Consul while it is ready. Nothing in the node reads a registry. */
@NullMarked
package dev.concordat.coordinator.discovery;

import org.jspecify.annotations.NullMarked;
