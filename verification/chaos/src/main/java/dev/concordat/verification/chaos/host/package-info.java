/**
 * Virtual hosts on this machine and their faults: network namespaces on a bridge, packet filters and loop disks.
 * Requires Linux and root, and is independent of the programs that run on the hosts.
 */
@NullMarked
package dev.concordat.verification.chaos.host;

import org.jspecify.annotations.NullMarked;
