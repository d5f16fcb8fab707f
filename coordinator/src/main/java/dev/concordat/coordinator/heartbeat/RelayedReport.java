package dev.concordat.coordinator.heartbeat;

import dev.concordat.protocol.internal.HeartbeatReport;

/**
 * A report on its way to the leader. Nodes of different versions share its JSON form.
 *
 * @param node the node that relays it
 * @param principal the caller that sent it; empty if it has no name
 */
record RelayedReport(String node, String principal, HeartbeatReport report) {}
