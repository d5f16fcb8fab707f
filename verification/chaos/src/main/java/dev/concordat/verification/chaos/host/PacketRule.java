package dev.concordat.verification.chaos.host;

import dev.concordat.verification.stack.host.Host;

/** A rule for the packets that a host receives from another. */
public sealed interface PacketRule {

    /** Returns the receiving host. */
    Host to();

    /** Drops the given percentage of packets. */
    record Drop(Host from, Host to, int percent) implements PacketRule {}

    /** Rejects packets with a TCP reset. */
    record Reject(Host from, Host to) implements PacketRule {}

    /** Passes packets from any sender to a netfilter queue. */
    record Queue(Host to, int number) implements PacketRule {}
}
