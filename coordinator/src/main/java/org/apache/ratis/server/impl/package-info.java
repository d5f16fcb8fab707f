/**
 * Workarounds that must be in this Ratis package. {@code StandbyRole} uses package-private methods to change the role
 * of a node that loses its vote at run time (docs/adr/0012-membership.md), and {@code LeaderControl} uses them to
 * access the leader's state. {@code ReadIndexHeartbeats} shadows the Ratis class of the same name, which lets a deposed
 * leader serve reads (docs/adr/0016-leadership-check-per-read.md). Nothing else belongs here.
 */
@NullMarked
package org.apache.ratis.server.impl;

import org.jspecify.annotations.NullMarked;
